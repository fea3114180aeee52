using System.Net.Sockets;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Worker.Volumes.SharedFolders.Relay;

namespace Orchestrator.Worker.Volumes.SharedFolders;

/// <summary>The daemon's side of <see cref="RelayHost"/>. One call at a time.</summary>
/// <param name="self">The command that runs this program again.</param>
internal sealed class RelayProcess(SharePaths paths, IReadOnlyList<string> self, string group, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    /// <summary>Longer than the relay waits for the clients of a folder that it no longer serves. Its locks last longer.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(15);

    private readonly DetachedChild process = new($"{group}/relay", paths.RelayLog);

    /// <summary>Starts the relay if none runs. Returns when the configuration is in effect.</summary>
    /// <exception cref="IOException">The relay cannot be started, or does not respond.</exception>
    internal async Task<RelayStatus> ConfigureAsync(RelayConfig config, CancellationToken stop)
    {
        using var deadline = new Deadline(CallTimeout, time, stop);
        try
        {
            if (!process.IsRunning)
                await StartAsync(deadline.Token);
            process.LimitLog();
            using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
            await socket.ConnectAsync(new UnixDomainSocketEndPoint(paths.RelaySocket), deadline.Token);
            await RelayJson.SendAsync(socket, RelayJson.RelayConfig.Write(config), deadline.Token);
            return RelayJson.RelayStatus.Read(await RelayJson.ReceiveAsync(socket, deadline.Token))!;
        }
        catch (Exception failure) when (failure is SocketException || (failure is OperationCanceledException && deadline.HasPassed))
        {
            process.Kill();
            throw new IOException($"the relay does not respond, and is started again: {failure.Message}", failure);
        }
    }

    internal void Stop()
    {
        if (!Directory.Exists(paths.Root))
            return;
        process.Kill();
        File.Delete(paths.RelaySocket);
    }

    private async Task StartAsync(CancellationToken stop)
    {
        paths.Create(paths.Root);
        File.Delete(paths.RelaySocket);
        var inherited = ChildEnvironment.Create().Select(variable => $"{variable.Key}={variable.Value}");
        process.Start([.. self, RelayHost.Command, "--socket", paths.RelaySocket], [.. inherited, .. RelayHost.Variables]);
        while (!UnixListener.IsListening(paths.RelaySocket))
        {
            if (!process.IsRunning)
                throw new IOException($"the relay exited at startup: {process.Log.LastOrDefault()}");
            await Task.Delay(PollInterval, time, stop);
        }
    }
}
