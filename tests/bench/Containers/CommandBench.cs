using System.Diagnostics;
using System.Globalization;
using Orchestrator.Tests.Bench.Services;

namespace Orchestrator.Tests.Bench.Containers;

/// <summary>Short commands from the start of the process to its end: each client with its own daemon, in turn, in one run.</summary>
internal static class CommandBench
{
    internal static readonly string[] Commands =
        ["--version", "service ls", "ps", "exec idle /bin/busybox true", "run --rm busybox:latest /bin/busybox true"];

    internal static async Task<int> RunAsync(string[] arguments)
    {
        var rounds = arguments.Length > 0 ? int.Parse(arguments[0], CultureInfo.InvariantCulture) : 21;
        await using var ours = PeerDaemon.Start("orch", ServiceStart.OrchDaemon);
        await using var theirs = PeerDaemon.Start("docker", ServiceStart.DockerDaemon);
        using var orchApi = new EngineDriver(ours.Socket);
        using var dockerApi = new EngineDriver(theirs.Socket);
        foreach (var api in new[] { orchApi, dockerApi })
        {
            await ServiceStart.MakeReadyAsync(api);
            await api.StartServiceAsync("web", "busybox:latest", 3, 9000, "bench");
            await api.RunContainerAsync("idle", "busybox:latest", ["/bin/busybox", "sleep", "100000"]);
        }

        foreach (var command in Commands)
            await CompareAsync(command, rounds, ("orch", OrchBinary.Client, ours), ("docker", "docker", theirs));
        foreach (var api in new[] { orchApi, dockerApi })
        {
            await api.RemoveContainerAsync("idle");
            await api.RemoveServiceAsync("web");
        }

        return 0;
    }

    internal static async Task CompareAsync(
        string command, int rounds, (string Name, string Client, PeerDaemon Daemon) ours,
        (string Name, string Client, PeerDaemon Daemon) theirs)
    {
        List<double> a = [], b = [];
        for (var round = 0; round <= rounds; round++)
        {
            a.Add(await ExecBench.TimeAsync(() => RunClientAsync(ours.Client, ours.Daemon.Socket, command)));
            b.Add(await ExecBench.TimeAsync(() => RunClientAsync(theirs.Client, theirs.Daemon.Socket, command)));
        }

        BenchReport.Print(command, ours.Name, a[1..], theirs.Name, b[1..], "ms"); // the first round is a warm-up
    }

    internal static async Task RunClientAsync(string program, string socket, string command)
    {
        var start = new ProcessStartInfo(program, command.Split(' ')) { RedirectStandardOutput = true, UseShellExecute = false };
        start.Environment["ORCH_HOST"] = start.Environment["DOCKER_HOST"] = $"unix://{socket}";
        using var process = Process.Start(start)!;
        await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        if (process.ExitCode != 0)
            throw new InvalidOperationException($"{program} {command}: exit code {process.ExitCode}");
    }
}
