namespace Orchestrator.Tests.Integration.Volumes;

/// <summary>Read-only mounts of a folder below which another file system is mounted.</summary>
public sealed class ReadOnlyMountTests
{
    private const string Probe = "test -e /m/disk/mark || echo hidden; touch /m/disk/new 2>/dev/null && echo writable || echo read-only";

    [Fact]
    public async Task A_read_only_mount_is_read_only_below_its_submounts_unless_its_options_say_otherwise()
    {
        await using var host = await CliHost.StartAsync();
        var source = $"{host.Root}/source";
        var bind = $"type=bind,src={source},dst=/m,readonly";
        (await host.InsideAsync("sh", "-ec", $"mkdir -p {source}/disk; mount -t tmpfs disk {source}/disk; touch {source}/disk/mark"))
            .Succeeded();
        string[] device = ["volume", "create", "--opt", "type=none", "--opt", $"device={source}", "--opt"];
        (await host.OrchAsync([.. device, "o=rbind", "open"])).Succeeded();
        (await host.OrchAsync([.. device, "o=rbind,ro", "closed"])).Succeeded();
        (await host.OrchAsync(
            "create", "--name", "lender", "--mount", $"type=bind,src={source},dst=/m,bind-recursive=writable", "busybox", "true"))
            .Succeeded();
        (await host.OrchAsync("create", "--name", "flat", "--mount", $"{bind},bind-recursive=disabled", "busybox", "true")).Succeeded();
        (string Flag, string Value, string Seen)[] cases =
        [
            ("-v", $"{source}:/m", "writable"),
            ("-v", $"{source}:/m:ro", "read-only"),
            ("--mount", $"{bind},bind-recursive=readonly", "read-only"),
            ("--mount", $"{bind},bind-recursive=writable", "writable"),
            ("-v", "open:/m:ro", "read-only"),
            ("-v", "closed:/m", "read-only"),
            ("--volumes-from", "lender:ro", "read-only"),
            ("--volumes-from", "flat", "hidden\nread-only"),
        ];
        await Task.WhenAll(cases.Select(async one =>
        {
            var ran = await host.OrchAsync("run", "--rm", one.Flag, one.Value, "busybox", "sh", "-c", Probe);
            Assert.Equal((one.Value, one.Seen), (one.Value, ran.Succeeded().Output.Trim()));
        }));

        (await host.OrchAsync("create", "--name", "stopped", "--mount", bind, "busybox", "true")).Succeeded();
        var copied = await host.OrchAsync("cp", await CliHost.WriteAsync(host, "file", "text"), "stopped:/m/disk/");
        Assert.Contains("mounted volume is marked read-only", copied.Error, StringComparison.Ordinal);

        (await host.OrchAsync(
            "service", "create", "--name", "job", "--mode", "replicated-job", "--mount", bind, "busybox", "sh", "-c", Probe))
            .Succeeded();
        var log = await Shell.EventuallyAsync(
            "the job's output", () => host.OrchAsync("service", "logs", "--raw", "job"), ran => ran.Output.Length > 0);
        Assert.Equal("read-only", log.Output.Trim());
    }
}
