using System.Diagnostics;
using Orchestrator.Linux;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Tests.Bench.Network;

/// <summary>A program that runs in the network namespace of another process. Disposing ends it.</summary>
internal sealed class BenchProgram(Process process) : IDisposable
{
    private const int Interrupt = 2;

    internal int Pid => process.Id;

    internal bool HasExited => process.HasExited;

    /// <summary>A process that only holds a new network namespace.</summary>
    internal static async Task<BenchProgram> HoldNamespaceAsync()
    {
        var holder = Launch(["unshare", "-n", "sh", "-c", "echo; exec sleep infinity"]);
        await holder.StandardOutput.ReadLineAsync();
        return new(holder);
    }

    internal static BenchProgram Start(int pid, params string[] command) => new(Launch(Inside(pid, command)));

    /// <summary>Runs a shell command to its end, and returns its output.</summary>
    internal static async Task<string> RunAsync(int pid, string script)
    {
        using var shell = Launch(Inside(pid, ["sh", "-ec", script]));
        var printed = await shell.StandardOutput.ReadToEndAsync();
        await shell.WaitForExitAsync();
        return shell.ExitCode == 0 ? printed : throw new InvalidOperationException($"{script}: exit code {shell.ExitCode}: {printed}");
    }

    /// <summary>Joins two namespaces by a link <c>eth0</c>, on which they have the addresses <see cref="HostPair.Addresses"/>.</summary>
    internal static async Task ConnectAsync(int first, int second)
    {
        await RunAsync(first, $"ip link add eth0 type veth peer name eth0 netns {second}");
        foreach (var (pid, address) in ((int[])[first, second]).Zip(HostPair.Addresses))
            await RunAsync(pid, $"ip address add {address}/24 dev eth0; ip link set eth0 up");
    }

    /// <summary>Ends the program as Ctrl-C does, also if it is suspended. Returns its output.</summary>
    internal async Task<string> InterruptAsync()
    {
        // Any thread may get the signal, but wrk ends only when its main thread does.
        while (!HasExited)
        {
            PidFd.Kill(Pid, Signals.Continue);
            PidFd.Kill(Pid, Interrupt);
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System);
        }

        return await process.StandardOutput.ReadToEndAsync();
    }

    public void Dispose()
    {
        process.Kill(entireProcessTree: true);
        process.WaitForExit();
        process.Dispose();
    }

    private static string[] Inside(int pid, string[] command) => ["nsenter", $"--net=/proc/{pid}/ns/net", .. command];

    private static Process Launch(string[] command) =>
        Process.Start(new ProcessStartInfo(command[0], command[1..]) { RedirectStandardOutput = true, UseShellExecute = false })!;
}
