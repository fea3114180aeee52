using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Tests.Bench.Proxy;

/// <summary>A server under measurement, on one CPU and on two ports of loopback.</summary>
internal sealed class BenchServer(string name, int port, Process process) : IDisposable
{
    internal string Name => name;

    internal int Pid => process.Id;

    /// <summary>The anonymous memory in MiB: heaps and stacks, without the pages of files, which other processes can share.</summary>
    internal double OwnMemory => double.Parse(
        File.ReadLines($"/proc/{Pid}/status").First(line => line.StartsWith("RssAnon:", StringComparison.Ordinal))[8..^2],
        CultureInfo.InvariantCulture) / 1024;

    private string LogPath => Path.Combine(process.StartInfo.WorkingDirectory, $"{port}.log");

    /// <summary>Null: the program is not installed.</summary>
    /// <param name="port">For HTTP. The next one is for HTTPS.</param>
    internal static BenchServer? Start(string name, int port, int cpu, string folder, params string[] command)
    {
        var paths = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(':');
        if (!Array.Exists(paths, path => File.Exists(Path.Combine(path, command[0]))))
            return null;
        var start = new ProcessStartInfo("sh", ["-c", $"exec taskset -c {cpu} \"$@\" >{port}.log 2>&1", "sh", .. command])
        {
            WorkingDirectory = folder, Environment = { ["HOME"] = folder },
        };
        return new(name, port, Process.Start(start)!);
    }

    internal string Url(string scheme) => $"{scheme}://localhost:{(scheme == "https" ? port + 1 : port)}";

    internal Task WaitForPortAsync() => WaitAsync(async () =>
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await ((Task)socket.ConnectAsync(IPAddress.Loopback, port)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return socket.Connected;
    });

    internal async Task WaitAsync(Func<Task<bool>> isReady)
    {
        while (!await isReady())
        {
            if (process.HasExited)
                throw new InvalidOperationException($"{name} has exited: {await File.ReadAllTextAsync(LogPath)}");
            await Task.Delay(TimeSpan.FromMilliseconds(50), TimeProvider.System);
        }
    }

    public void Dispose()
    {
        process.Kill();
        process.WaitForExit();
        process.Dispose();
    }
}
