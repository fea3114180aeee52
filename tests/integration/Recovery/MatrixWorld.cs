using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Tests.Integration.Hosts;
using Orchestrator.Worker.Engine.Containers;

namespace Orchestrator.Tests.Integration.Recovery;

/// <summary>The acknowledged state of a container: none of it may be lost.</summary>
internal sealed class AcknowledgedState
{
    internal string? Id { get; set; }

    internal int Pid { get; set; }

    /// <summary>Nothing, created, running, exited or removed.</summary>
    internal string State { get; set; } = "nothing";
}

/// <summary>Runs one container's lifecycle, and lists the host's resources for it.</summary>
internal static class MatrixWorld
{
    internal const int Code = 7;
    internal const string Output = "up\nbye\n";

    private static readonly TimeSpan NoGrace = TimeSpan.FromMinutes(10);

    private static ContainerCreateRequest Request => HostWorld.Script(
        "trap 'while [ ! -e /go ]; do sleep 0.02; done; echo bye; exit 7' TERM; echo up; while :; do sleep 0.02; done",
        new HostConfig
        {
            PortBindings = new Dictionary<string, IReadOnlyList<PortBinding>> { ["80/tcp"] = [new() { HostPort = "18080" }] },
        });

    /// <summary>Create, start, stop, remove; the gate is passed between them too.</summary>
    internal static async Task RunLifecycleAsync(HostWorld world, StepGate gate, AcknowledgedState acknowledged)
    {
        acknowledged.Id = (await world.Containers.CreateAsync(Request, null, HostWorld.Soon)).Id;
        acknowledged.State = "created";
        await gate.AtAsync("created");
        await world.Containers.StartAsync(acknowledged.Id, HostWorld.Soon);
        acknowledged.Pid = world.Containers.Inspect(acknowledged.Id).State.Pid;
        acknowledged.State = "running";
        await gate.AtAsync("running");
        await EndAsync(world, acknowledged);
        await world.Containers.RemoveAsync(acknowledged.Id, new(), HostWorld.Soon);
        acknowledged.State = "removed";
        await gate.AtAsync("removed");
    }

    /// <summary>Stops a running one; it ends with its own code, given the time.</summary>
    internal static async Task EndAsync(HostWorld world, AcknowledgedState acknowledged)
    {
        await world.UntilOutputAsync(acknowledged.Id!, "up");
        var stopping = world.Containers.StopAsync(acknowledged.Id!, NoGrace, null, HostWorld.Soon);
        try
        {
            await File.WriteAllTextAsync($"/proc/{acknowledged.Pid}/root/go", "");
        }
        catch (DirectoryNotFoundException)
        {
            // It was let go before the daemon was killed, and goes: a process has no root any more a while before it has ended.
            await Shell.EventuallyAsync(
                $"the end of process {acknowledged.Pid}", () => Task.FromResult(HostWorld.IsAlive(acknowledged.Pid)), alive => !alive);
        }
        await stopping;
        acknowledged.State = "exited";
    }

    /// <summary>Returns a message for each loss of acknowledged state, and removes the container.</summary>
    internal static async Task<List<string>> LossesAsync(HostWorld world, AcknowledgedState acknowledged)
    {
        var lost = new List<string>();
        var found = acknowledged.Id is { } id ? world.Containers.TryFind(id) : world.Containers.Snapshots() is [var unacknowledged, ..]
            ? unacknowledged
            : null;
        if (acknowledged.State == "nothing" && found is not null)
            lost.Add("a container that nobody was told of is there");
        if (acknowledged.State == "removed" && found is not null)
            lost.Add("what was removed is there again");
        if (acknowledged.State is "created" or "running" or "exited" && found is null)
            lost.Add($"the container, told to be {acknowledged.State}, is gone");
        if (found is null || lost.Count > 0)
            return lost;
        if (found.State.Status is ContainerStatus.Removing)
        {
            await UntilGoneAsync(world, found.Id);
            return lost;
        }

        if (acknowledged.State == "running" && HostWorld.IsAlive(acknowledged.Pid)
            && (!found.IsRunning || found.State.Pid != acknowledged.Pid))
            lost.Add($"it ran as {acknowledged.Pid} and is told to be {found.State.Status} {found.State.Pid}");
        if (acknowledged.State == "running" && !HostWorld.IsAlive(acknowledged.Pid) && !File.Exists($"{world.DataRoot}/containers/{found.Id}/upper/go"))
            lost.Add("its process is gone");
        if (acknowledged.State == "created")
        {
            // Whether an unacknowledged start has happened or not: the container can be used.
            await world.Containers.StartAsync(found.Id, HostWorld.Soon);
            acknowledged.Pid = world.Containers.Inspect(found.Id).State.Pid;
        }

        if (acknowledged.State != "exited" && world.Containers.Inspect(found.Id).State.Running && HostWorld.IsAlive(acknowledged.Pid))
            await EndAsync(world, acknowledged);
        var ended = await world.EndAsync(found.Id);
        if (ended.ExitCode != Code || ended.Error.Length > 0)
            lost.Add($"it ended with {ended.ExitCode} '{ended.Error}' instead of {Code}");
        var output = await world.OutputAsync(found.Id);
        if (output != Output)
            lost.Add($"its output is '{output}'");
        await world.Containers.RemoveAsync(found.Id, new() { Force = true }, HostWorld.Soon);
        return lost;
    }

    /// <summary>Lists the host's resources for containers: links, rules, mounts, cgroups, processes, names, files, layers held.</summary>
    internal static async Task<ImmutableSortedSet<string>> ListResourcesAsync(HostWorld world)
    {
        var all = ImmutableSortedSet.CreateBuilder<string>(StringComparer.Ordinal);
        foreach (var link in (await world.InsideAsync("ip", "-o", "link")).Split('\n', StringSplitOptions.RemoveEmptyEntries))
            all.Add($"link {link.Split(": ")[1].Split('@')[0]}");
        foreach (var line in (await world.InsideAsync("nft", "list", "ruleset")).Split('\n', StringSplitOptions.RemoveEmptyEntries))
            all.Add($"rule {line.Trim()}");
        foreach (var line in (await world.InsideAsync("ss", "-ltnuH")).Split('\n', StringSplitOptions.RemoveEmptyEntries))
            all.Add($"socket {string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[4..])}");
        foreach (var mount in (await File.ReadAllLinesAsync("/proc/self/mountinfo"))
            .Where(l => l.Contains(world.Root, StringComparison.Ordinal)))
            all.Add($"mount {mount.Split(' ')[4]}");
        foreach (var group in world.Groups().SelectMany(g => Directory.EnumerateDirectories(g, "*", SearchOption.AllDirectories)))
            all.Add($"group {group}");
        foreach (var process in world.Groups().SelectMany(Processes).Where(p => !Command(p).Contains("shim", StringComparison.Ordinal)))
            all.Add($"process {process}");
        foreach (var directory in (string[])[$"{world.DataRoot}/containers", $"{world.ExecRoot}/containers", $"{world.ExecRoot}/netns"])
        {
            if (Directory.Exists(directory))
                all.UnionWith(Directory.EnumerateFileSystemEntries(directory).Select(e => $"file {e}"));
        }

        var image = await world.Host.Images.InspectAsync(HostWorld.Image, HostWorld.Soon);
        all.UnionWith(world.Host.Images.HoldersOf(image.Id).Select(h => $"layers held by {h}"));
        return all.ToImmutable();
    }

    /// <summary>The resources that were not there before, after those that go by themselves have gone.</summary>
    internal static async Task<IReadOnlyList<string>> LeftoversAsync(HostWorld world, ImmutableSortedSet<string> before)
    {
        var left = ImmutableSortedSet<string>.Empty;
        var began = TimeProvider.System.GetTimestamp();
        do
        {
            left = (await ListResourcesAsync(world)).Except(before);
            if (!left.IsEmpty)
                await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System);
        }
        while (!left.IsEmpty && TimeProvider.System.GetElapsedTime(began) < TimeSpan.FromMinutes(2));
        return left;
    }

    /// <summary>Prints the table with the test, and writes it beside its program.</summary>
    internal static void Report(string killed, IReadOnlyList<(string Step, string Lost, string Left, TimeSpan Took)> rows)
    {
        var text = new StringBuilder();
        text.AppendLine(CultureInfo.InvariantCulture, $"| {killed} killed at | acknowledged and lost | left behind | ms |")
            .AppendLine("| --- | --- | --- | ---: |");
        foreach (var (step, lost, left, took) in rows)
            text.AppendLine(CultureInfo.InvariantCulture, $"| {step} | {(lost.Length == 0 ? "nothing" : lost)} | {(left.Length == 0 ? "nothing" : left)} | {took.TotalMilliseconds:F0} |");
        TestContext.Current.TestOutputHelper?.WriteLine(text.ToString());
        File.WriteAllText(Path.Combine(AppContext.BaseDirectory, $"kill-matrix-{killed}.md"), text.ToString());
    }

    internal static Task UntilGoneAsync(HostWorld world, string id) =>
        Shell.EventuallyAsync($"removal of {id}", () => Task.FromResult(world.Containers.TryFind(id)), c => c is null);

    private static IEnumerable<int> Processes(string group) => Directory.EnumerateFiles(group, "cgroup.procs", SearchOption.AllDirectories)
        .SelectMany(f => File.ReadAllText(f).Split('\n', StringSplitOptions.RemoveEmptyEntries))
            .Select(p => int.Parse(p, CultureInfo.InvariantCulture)).Distinct();

    private static string Command(int pid)
    {
        try
        {
            return File.ReadAllText($"/proc/{pid}/cmdline");
        }
        catch (IOException)
        {
            return "";
        }
    }
}
