using System.Globalization;

namespace Orchestrator.Tests.Integration.Volumes;

/// <summary>A data root with no space left.</summary>
public sealed class FullDiskTests : IAsyncLifetime
{
    private const string NoSpace = "No space left on device";
    private OrchHost host = null!;

    private string Reserve => $"{host.Root}/data/manager/journal.reserve";

    public async ValueTask InitializeAsync()
    {
        Assert.SkipUnless(
            (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':')
                .Any(d => File.Exists(Path.Combine(d, "docker"))), "needs the docker client on PATH");
        host = await OrchHost.StartAsync();
        await host.StopDaemonAsync();
        (await host.InsideAsync("mount", "-t", "tmpfs", "-o", "size=40m", "tmpfs", $"{host.Root}/data")).Succeeded();
        await host.StartDaemonAsync();
        (await host.OrchAsync("swarm", "init")).Succeeded();
        await File.WriteAllBytesAsync($"{host.Root}/busybox.tar", TestImages.Busybox());
        (await host.OrchAsync("image", "load", "-i", $"{host.Root}/busybox.tar")).Succeeded();
    }

    public ValueTask DisposeAsync() => host?.DisposeAsync() ?? ValueTask.CompletedTask;

    [Fact]
    public async Task It_fails_the_one_operation_with_its_message_and_loses_nothing_acknowledged()
    {
        (await host.DockerAsync(
            "run", "-d", "--init", "--name", "talker", "busybox", "sh", "-c", "i=0; while true; do i=$((i+1)); echo $i; sleep 1; done"))
            .Succeeded();
        var pid = await PidAsync();
        (await host.DockerAsync("run", "-d", "--init", "--name", "victim", "busybox", "sleep", "1000")).Succeeded();
        (await host.DockerAsync(
            "run", "-d", "--init", "--name", "sick", "--health-cmd", "test -e /dev/shm/well", "--health-interval",
            "300ms", "--health-retries", "1",
            "busybox", "sh", "-c", "touch /dev/shm/well; sleep 1000")).Succeeded();

        // The journal deletes its reserve at any write on the full disk. This link keeps the space from the ballast, for the restart.
        (await host.InsideAsync("ln", Reserve, $"{Reserve}.kept")).Succeeded();
        await FillAsync(leave: 512 * 1024);
        var filling = await host.DockerAsync("create", "--name", "filler", "-v", "fresh:/bin", "busybox", "true");
        Assert.Contains("fill volume fresh: ", filling.Error, StringComparison.Ordinal);
        Assert.Contains(NoSpace, filling.Error, StringComparison.Ordinal);
        await File.WriteAllBytesAsync($"{host.Root}/other.tar",
            TestImages.Archive("other:1", new() { Cmd = ["sh"] }, [TestImages.BinaryFile("big", new byte[2 << 20])]));
        Assert.Contains(NoSpace, (await host.OrchAsync("image", "load", "-i", $"{host.Root}/other.tar")).Error, StringComparison.Ordinal);

        await FillAsync(leave: 0);
        var written = await LastLineAsync();
        Assert.Contains(NoSpace, (await host.DockerAsync("create", "--name", "late", "busybox", "true")).Error, StringComparison.Ordinal);
        var kept = new List<string>();
        var failed = 0;
        for (var i = 0; i < 20 && failed == 0; i++)
        {
            var ran = await host.OrchAsync("service", "create", "-d", "--name", $"s{i}", "--replicas", "0", "--label",
                "x=" + new string('x', 60_000), "busybox", "true");
            if (ran.ExitCode == 0)
            {
                kept.Add($"s{i}");
            }
            else
            {
                Assert.Contains(NoSpace, ran.Error, StringComparison.Ordinal);
                failed++;
            }
        }

        Assert.Equal(1, failed);
        Assert.Equal(pid, await PidAsync());

        // A removal needs no space: the container ends, is seen to have ended, and is removed.
        (await host.DockerAsync("kill", "victim")).Succeeded();
        await Shell.EventuallyAsync(
            "the victim's end", () => host.DockerAsync("inspect", "--format", "{{.State.Status}}", "victim"), r => r.Output == "exited\n");
        (await host.DockerAsync("rm", "victim")).Succeeded();
        await Shell.EventuallyAsync(
            "the check goes on",
            () => host.DockerAsync("inspect", "--format", "{{.State.Health.Status}}", "sick"), r => r.Output == "healthy\n");
        (await host.DockerAsync("exec", "sick", "sh", "-c", "rm /dev/shm/well")).Succeeded();
        await Shell.EventuallyAsync(
            "and finds it unhealthy",
            () => host.DockerAsync("inspect", "--format", "{{.State.Health.Status}}", "sick"), r => r.Output == "unhealthy\n");

        // A daemon that is killed now finds its containers and its cluster again on the full disk.
        await host.KillDaemonAsync();
        (await host.InsideAsync("sh", "-ec", $"rm -f {Reserve}; mv {Reserve}.kept {Reserve}")).Succeeded();
        await host.StartDaemonAsync();
        Assert.Equal(pid, await PidAsync());
        await Shell.EventuallyAsync("the cluster answers", ListServicesAsync, ls => ls.ExitCode == 0);
        (await host.InsideAsync("rm", $"{host.Root}/data/ballast")).Succeeded();
        await host.StopDaemonAsync();
        await host.StartDaemonAsync();

        Assert.Equal(pid, await PidAsync());
        await Shell.EventuallyAsync("lines after the disk was full", LastLineAsync, last => last > written);
        var names = (await ListServicesAsync()).Succeeded().Output.Split('\n');
        Assert.All(kept, name => Assert.Contains(name, names));
        Assert.Equal("busybox\n", (await host.OrchAsync("images", "--format", "{{.Repository}}")).Output);
        (await host.DockerAsync("create", "--name", "filler", "-v", "fresh:/bin", "busybox", "true")).Succeeded();
        Assert.True((await host.InsideAsync("ls", $"{host.Root}/data/volumes/fresh/_data/busybox")).ExitCode == 0);
        (await host.OrchAsync("image", "load", "-i", $"{host.Root}/other.tar")).Succeeded();
    }

    [Fact]
    public async Task A_manager_that_cannot_write_its_vote_says_why_and_leads_when_a_container_is_removed()
    {
        (await host.OrchAsync("run", "--name", "large", "busybox", "dd", "if=/dev/zero", "of=/large", "bs=1M", "count=10")).Succeeded();
        await RestartWithoutReserveAsync();

        Assert.Contains(NoSpace, (await ListServicesAsync()).Error, StringComparison.Ordinal);
        (await host.OrchAsync("rm", "large")).Succeeded();

        await Shell.EventuallyAsync("a leader", ListServicesAsync, ls => ls.Output == "kept\n");
        (await host.OrchAsync("service", "rm", "kept")).Succeeded();
    }

    [Fact]
    public async Task A_daemon_stops_while_its_journal_waits_for_space_and_loses_nothing_acknowledged()
    {
        await RestartWithoutReserveAsync();
        Assert.Contains("Writes wait", host.DaemonLog, StringComparison.Ordinal);

        await host.StopDaemonAsync();

        (await host.InsideAsync("rm", $"{host.Root}/data/ballast")).Succeeded();
        await host.StartDaemonAsync();
        Assert.Equal("kept\n", (await ListServicesAsync()).Succeeded().Output);
    }

    /// <summary>As if the journal had deleted its reserve, and other writers had taken that space.</summary>
    private async Task RestartWithoutReserveAsync()
    {
        (await host.OrchAsync("service", "create", "-d", "--name", "kept", "--replicas", "0", "busybox", "true")).Succeeded();
        await host.KillDaemonAsync();
        (await host.InsideAsync("rm", Reserve)).Succeeded();
        await FillAsync(leave: 0);
        await host.StartDaemonAsync();
    }

    private Task<ShellResult> ListServicesAsync() => host.OrchAsync("service", "ls", "--format", "{{.Name}}");

    /// <summary>Takes all free space but so many bytes.</summary>
    private async Task FillAsync(long leave)
    {
        var ballast = $"{host.Root}/data/ballast";
        await host.InsideAsync("sh", "-c", $"dd if=/dev/zero of={ballast} bs=64k oflag=append conv=notrunc 2>/dev/null; dd if=/dev/zero of={ballast} bs=4k oflag=append conv=notrunc 2>/dev/null; true");
        if (leave > 0)
            (await host.InsideAsync("truncate", "-s", string.Create(CultureInfo.InvariantCulture, $"-{leave}"), ballast)).Succeeded();
    }

    private async Task<int> PidAsync() =>
        int.Parse((await host.DockerAsync("inspect", "--format", "{{if .State.Running}}{{.State.Pid}}{{else}}0{{end}}", "talker"))
            .Succeeded().Output, CultureInfo.InvariantCulture);

    private async Task<int> LastLineAsync() =>
        int.TryParse((await host.DockerAsync("logs", "--tail", "1", "talker")).Succeeded().Output, CultureInfo.InvariantCulture,
            out var line) ? line : 0;
}
