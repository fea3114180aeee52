using System.Diagnostics;
using System.Globalization;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Manager.Raft.Storage.Sidecar;

/// <summary>A running <c>orch-journal</c>. It ends when its standard input is closed, and logs to the manager's standard error.</summary>
internal sealed class SidecarProcess : IDisposable
{
    internal const string ProgramName = "orch-journal";

    /// <summary>The line that it prints when it is ready for connections.</summary>
    internal const string Ready = "ready";

    /// <summary>The longest path a unix socket can have (unix(7), sun_path with its end).</summary>
    private const int MaxSocketPathLength = 107;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(60);
    private static int started;

    private readonly Process running;
    private readonly string path;

    private SidecarProcess(Process process, string socket)
    {
        (running, path) = (process, socket);
        Channel = new(new() { Connect = RpcConnects.Unix(socket) });
    }

    internal RpcChannel Channel { get; }

    /// <summary>The reason why a journal on MySQL or MariaDB cannot be used here, and what to do; or null.</summary>
    internal static string? UnavailableReason => Find() is not null ? null
        : $"a journal on MySQL or MariaDB needs the program {ProgramName}, which is neither beside {Environment.ProcessPath} nor on PATH: "
        + "install its package, or "
        + $"build it with './orch --with-journal --version' in orch's source, and copy build/journal/{ProgramName} beside orch";

    /// <param name="directory">The journal's directory, which only its owner can enter.</param>
    /// <exception cref="JournalException">It is not installed; the message says what to do.</exception>
    /// <exception cref="IOException">It ended before it was ready, perhaps because it was killed, or took too long.</exception>
    internal static SidecarProcess Start(string directory)
    {
        var program = Find() ?? throw new JournalException(UnavailableReason!);
        var socket = Path.Combine(directory,
            string.Create(CultureInfo.InvariantCulture, $"journal-{Environment.ProcessId}-{Interlocked.Increment(ref started)}.sock"));
        if (socket.Length > MaxSocketPathLength)
            throw new JournalException(
                $"the path {socket} is too long for a socket, which has at most {MaxSocketPathLength} bytes: use a shorter --data-root");
        RemoveStale(directory);
        var process = new ChildProcess([program, socket]).StartLongLived();
        var line = process.StandardOutput.ReadLineAsync();
        if (line.Wait(StartTimeout) && line.Result == Ready)
            return new(process, socket);
        var ended = line.IsCompleted && process.WaitForExit(TimeSpan.FromSeconds(1));
        End(process);
        throw new IOException($"{program} did not start: it {(ended ? $"ended with code {process.ExitCode}" : "was not ready in time")}. Its messages are in this daemon's log");
    }

    public void Dispose()
    {
        Channel.Dispose();
        End(running);
        running.Dispose();
        File.Delete(path);
    }

    private static string? Find() =>
        ChildEnvironment.FindProgram(ProgramName, AppContext.BaseDirectory) ?? ChildEnvironment.FindProgram(ProgramName);

    private static void End(Process process)
    {
        process.StandardInput.Close();
        if (process.WaitForExit(TimeSpan.FromSeconds(5)))
            return;
        process.Kill();
        process.WaitForExit();
    }

    /// <summary>Deletes sockets of managers that were killed together with their sidecar.</summary>
    private static void RemoveStale(string directory)
    {
        foreach (var socket in Directory.EnumerateFiles(directory, "journal-*.sock"))
        {
            if (Path.GetFileName(socket).Split('-') is [_, var owner, _] && !Directory.Exists($"/proc/{owner}"))
                File.Delete(socket);
        }
    }
}
