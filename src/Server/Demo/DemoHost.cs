using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands;
using Orchestrator.Daemon.Roots;
using Orchestrator.Linux;

namespace Orchestrator.Server.Demo;

/// <summary>The demo's daemon: its own roots and socket, started in the background, stopped by its process id.</summary>
internal sealed class DemoHost(TimeProvider time)
{
    internal const string DataRoot = "/var/lib/orch-demo";
    internal const string ExecRoot = "/run/orch-demo";
    internal const string Socket = ExecRoot + "/orch.sock";
    internal const string LogFile = DataRoot + "/daemon.log";

    /// <summary>The folder with the stack's files.</summary>
    internal const string Example = ExecRoot + "/example";

    private const string PidFile = ExecRoot + "/orch.pid";
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    internal static InstanceRoots Roots => new(DataRoot, ExecRoot);

    internal static bool LeftAnything => Directory.Exists(DataRoot) || Directory.Exists(ExecRoot);

    internal static async Task<bool> IsRespondingAsync(EngineClient client, CancellationToken stop)
    {
        if (!File.Exists(Socket))
            return false;
        try
        {
            await client.SendAsync(HttpMethod.Get, "/_ping", stop);
            return true;
        }
        catch (EngineUnreachableException)
        {
            return false;
        }
    }

    /// <summary>Starts the daemon in a session of its own, so that a Ctrl-C here does not reach it, and waits until it answers.</summary>
    internal async Task StartAsync(EngineClient client, CancellationToken stop)
    {
        if (Roots.Check() is [var problem, ..])
            throw new CommandException($"the demo cannot start: {problem}");
        Directory.CreateDirectory(DataRoot);
        var self = Environment.ProcessPath ?? throw new CommandException("the path of the running program is unknown");
        string[] program = Path.GetFileNameWithoutExtension(self) == "dotnet"
            ? [self, Path.Combine(AppContext.BaseDirectory, "orch.dll")]
            : [self];
        var start = new ProcessStartInfo("/bin/sh",
            ["-c", "log=$1; shift; exec setsid \"$@\" >>\"$log\" 2>&1 </dev/null", "sh", LogFile, .. program, "daemon", "--data-root",
                DataRoot, "--exec-root", ExecRoot])
        {
            WorkingDirectory = "/",
        };
        using var process = Process.Start(start) ?? throw new CommandException("the daemon cannot be started");
        await new DaemonStartWaiter("the daemon", () => !process.HasExited, LogFile, time).WaitUntilReadyAsync(client, stop);
    }

    /// <summary>Sends SIGTERM to the daemon, and SIGKILL if it does not end in time.</summary>
    internal async Task StopAsync(CancellationToken stop)
    {
        if (!File.Exists(PidFile)
            || !int.TryParse((await File.ReadAllTextAsync(PidFile, stop)).Trim(), CultureInfo.InvariantCulture, out var pid)
            || !IsOurs(pid))
            return;
        PidFd.Kill(pid, 15);
        var began = time.GetTimestamp();
        while (IsOurs(pid))
        {
            if (time.GetElapsedTime(began) > Timeout)
                PidFd.Kill(pid, 9);
            await Task.Delay(TimeSpan.FromMilliseconds(50), time, stop);
        }
    }

    /// <summary>
    /// Whether the process is the demo's daemon: the kernel may have given its id to another process. A zombie has no command line and does
    /// not count.
    /// </summary>
    private static bool IsOurs(int pid)
    {
        try
        {
            var words = File.ReadAllText($"/proc/{pid}/cmdline").Split('\0');
            return words.Contains("daemon") && words.Contains(ExecRoot);
        }
        catch (IOException)
        {
            return false;
        }
    }

    internal static bool IsFree(int port)
    {
        try
        {
            using var listener = new TcpListener(IPAddress.Any, port);
            listener.Start();
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
