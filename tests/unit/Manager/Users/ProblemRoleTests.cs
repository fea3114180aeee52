using Microsoft.AspNetCore.Http;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Unit.Shared.Http;
using static Orchestrator.Tests.Unit.Manager.Users.UserScene;

namespace Orchestrator.Tests.Unit.Manager.Users;

/// <summary>No text of a problem shows what a field hides.</summary>
public sealed class ProblemRoleTests
{
    [Theory]
    [InlineData("/orch/problems?all=1")]
    [InlineData("/orch/health")]
    [InlineData("/orch/volumes")]
    [InlineData("/orch/routes")]
    [InlineData("/nodes")]
    [InlineData("/tasks")]
    [InlineData("/services?status=true")]
    public async Task Only_an_admin_reads_a_repository_or_a_drivers_option_and_a_deployer_nothing_of_another_stack(string path)
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/hr", Stack(WithBackup("hr", "marker-volume", "'hr.example'")));
        await scene.AdminAsync("PUT", "/orch/stacks/nfs", Stack(
            "{'Name':'nfs_web','Labels':{'com.docker.stack.namespace':'nfs'},'TaskTemplate':{'RestartPolicy':{'Condition':'none'},"
            + "'ContainerSpec':{'Image':'web:1','Mounts':[{'Type':'volume','Source':'share','Target':'/x',"
            + "'VolumeOptions':{'DriverConfig':{'Name':'local','Options':{'o':'password=marker-secret'}}}}]}}}"));
        scene.Run();
        var volume = scene.State.Volumes["marker-volume"];
        scene.Scene.Report(volume, volume.Status with { Backup = new() { Error = "marker-secret is full" } });
        scene.Scene.Report(
            scene.Scene.Tasks.Single(task => task.ServiceName == "nfs_web"),
            new() { State = TaskState.Failed, Err = "mount: marker-secret" }, 9);
        scene.Do(new RegisterNode(new("node-1"), Scene.NodeOf(1).Description!, "")
        {
            At = scene.Scene.Now,
            Conditions = [new() { Type = ConditionTypes.ProxyFailing, Subject = "marker-volume", Message = "marker-secret" }],
        });

        Assert.Contains("marker-secret", (await scene.SendAsync(null, "GET", path)).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("marker-secret", (await scene.SendAsync("eve", "GET", path)).Text, StringComparison.Ordinal);
        Assert.DoesNotContain("marker-", (await scene.SendAsync("ci", "GET", path)).Text, StringComparison.Ordinal);
        var readOnly = new DefaultHttpContext { Request = { Headers = { [ApiRequest.RedactHeader] = "1" } } };
        Assert.DoesNotContain(
            "marker-secret", (await ApiCall.SendAsync(scene.Node.Router(), readOnly, "GET", path, null)).Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_secret_that_a_deployer_cannot_see_is_not_reported_as_missing()
    {
        var scene = await CreateAsync();
        await scene.AdminAsync("PUT", "/orch/stacks/shop", Stack(WithBackup("shop", "shop_data", "'shop.example'")));
        scene.Run();
        var volume = Assert.Single((await scene.SucceedAsync("ci", "GET", "/orch/volumes")).Json.EnumerateArray());
        Assert.False(volume.TryGetProperty("Problems", out _));
        Assert.DoesNotContain("shop_data", (await scene.SucceedAsync("ci", "GET", "/orch/problems")).Text, StringComparison.Ordinal);
    }

    private static string WithBackup(string stack, string volume, string host) =>
        $"{{'Name':'{stack}_db','Labels':{{'com.docker.stack.namespace':'{stack}','orch.routes':{host}}},'TaskTemplate':{{'ContainerSpec':"
        + $"{{'Image':'db:1','Mounts':[{{'Type':'volume','Source':'{volume}','Target':'/data','VolumeOptions':{{'Labels':"
        + $"{{'com.docker.stack.namespace':'{stack}','orch.backup.to':'/backups','orch.backup.password':'bank_key'}}}}}}]}}}}}}";
}
