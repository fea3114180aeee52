namespace Orchestrator.Tests.Acceptance.Deploys;

/// <summary>Previews beside an ordinary stack, each with a standby copy and a volume on every node.</summary>
public sealed class ExpiryTests
{
    [Fact]
    public async Task A_preview_leaves_no_volume_when_it_is_removed_or_expires_and_an_ordinary_stack_keeps_all()
    {
        await using var lab = await LabCluster.UpAsync(2);
        var orch = lab.Orch();
        await DeployAsync("pr", null);
        await DeployAsync("pr-1", "01:00:00");
        await DeployAsync("pr-2", "01:00:00");
        await orch.EventuallyAsync("volume ls", "(?s)(?=.*pr_data [^\n]* 1/1)(?=.*pr-1_data [^\n]* 1/1)(?=.*pr-2_data [^\n]* 1/1)");
        await orch.EventuallyAsync("volume ls --all", "(?s)(?=(.*pr_cache){2})(?=(.*pr-1_cache){2})(?=(.*pr-2_cache){2})");

        await orch.ShowsAsync("stack rm --volumes --force pr-1", "Removed preview pr-1 with its data");
        await orch.ShowsAsync("volume ls --all", "(?s)^(?!.*pr-1_).*pr-2_data");
        await DeployAsync("pr-2", "00:00:01");
        await orch.EventuallyAsync("events --since 10m --until 0s --filter type=stack", "(?s)stack expire pr-2.*stack destroy pr-2");
        await orch.ShowsAsync("volume ls --all", "(?s)^(?!.*pr-)(?=(.*pr_cache){2}).*pr_data");

        await orch.RunAsync("stack rm pr");
        Assert.Contains("has left the volume pr_", await PutAsync("pr", "01:00:00"), StringComparison.Ordinal);

        async Task DeployAsync(string stack, string? lifetime) =>
            Assert.Contains("Changes", await PutAsync(stack, lifetime), StringComparison.Ordinal);

        async Task<string> PutAsync(string stack, string? lifetime) => (await Shell.RunAsync(
            "curl",
            [
                "-sS", "--unix-socket", lab.Socket("host1"), "-X", "PUT", "-H", "Content-Type: application/json",
                "-d", Spec(stack, lifetime), $"http://localhost/orch/stacks/{stack}",
            ])).Succeeded().Output;
    }

    private static string Spec(string stack, string? lifetime)
    {
        var label = $"'com.docker.stack.namespace':'{stack}'";
        string[] services = [Service("data", "'Replicated':{'Replicas':1}", ",'orch.copies':'1'"), Service("cache", "'Global':{}", "")];
        var expiry = lifetime is null ? "" : $"'ExpireAfter':'{lifetime}',";
        return $"{{{expiry}'Services':[{string.Join(',', services)}]}}".Replace('\'', '"');

        string Service(string name, string mode, string settings) => $$"""
            {'Name':'{{stack}}_{{name}}','Labels':{ {{label}} },'Mode':{ {{mode}} },'TaskTemplate':{'ContainerSpec':{
              'Image':'busybox:latest','Init':true,'Command':['sh','-c','date >/data/file; exec sleep 1d'],
              'Mounts':[{'Type':'volume','Source':'{{stack}}_{{name}}','Target':'/data',
                'VolumeOptions':{'Labels':{ {{label}}{{settings}} } } }] } } }
            """;
    }
}
