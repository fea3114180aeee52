using System.Net.Sockets;
using Orchestrator.Shared.Security;

namespace Orchestrator.Worker.Volumes.SharedFolders.Relay;

/// <summary>
/// <c>orch share-relay --socket PATH</c>, started by the daemon: connects the clients of shared folders to their servers, over mutual TLS
/// between nodes. It is a process of its own, so that calls and locks outlast the daemon.
/// </summary>
public sealed class RelayHost
{
    public const string Command = "share-relay";

    private readonly Dictionary<string, MountLink> mounts = new(StringComparer.Ordinal);
    private readonly TimeProvider time = TimeProvider.System;
    private (string Certificate, string Roots, CredentialHolder Holder)? credentials;
    private ServerPort? port;

    /// <summary>The thread that polls a socket also copies its bytes, which saves a wakeup in each direction of each call.</summary>
    internal static IReadOnlyList<string> Variables { get; } =
        ["DOTNET_SYSTEM_NET_SOCKETS_INLINE_COMPLETIONS=1", "DOTNET_GCgen0size=100000", "DOTNET_GCConserveMemory=5"];

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        if (arguments is not ["--socket", [_, ..] path])
        {
            await Console.Error.WriteLineAsync($"usage: orch {Command} --socket PATH (orch daemon starts it)");
            return 1;
        }

        var relay = new RelayHost();
        using var listener = RelaySockets.Listen(path);
        while (true)
        {
            using var daemon = await listener.AcceptAsync();
            await relay.RespondAsync(daemon);
        }
    }

    private async Task RespondAsync(Socket daemon)
    {
        try
        {
            var config = RelayJson.RelayConfig.Read(await RelayJson.ReceiveAsync(daemon, CancellationToken.None))!;
            await RelayJson.SendAsync(daemon, RelayJson.RelayStatus.Write(await ApplyAsync(config)), CancellationToken.None);
        }
        catch (EndOfStreamException)
        {
            // The daemon has only looked whether the relay listens.
        }
        catch (Exception failure) when (failure is IOException or SocketException or System.Text.Json.JsonException)
        {
            await Console.Error.WriteLineAsync($"a call of the daemon has failed: {failure.Message}");
        }
    }

    private async Task<RelayStatus> ApplyAsync(RelayConfig config)
    {
        var own = UseCredentials(config);
        foreach (var id in mounts.Keys.Except(config.Mounted.Select(folder => folder.Id), StringComparer.Ordinal).ToList())
        {
            await mounts[id].DisposeAsync();
            mounts.Remove(id);
        }

        foreach (var folder in config.Mounted)
        {
            if (mounts.TryGetValue(folder.Id, out var link))
                link.Follow(folder);
            else
                mounts[folder.Id] = new(folder, own, time);
        }

        port ??= new(own, time);
        var error = await port.ApplyAsync(config.Listen, config.Served);
        return new(error) { Mounts = [.. mounts.Values.Select(link => link.TakeStatus())] };
    }

    private CredentialHolder UseCredentials(RelayConfig config)
    {
        if (credentials is { } known && (known.Certificate, known.Roots) == (config.Certificate, config.Roots))
            return known.Holder;
        var next = NodeCredentials.Parse(config.Certificate, config.Roots);
        var holder = credentials?.Holder ?? new(next);
        holder.Replace(next);
        credentials = (config.Certificate, config.Roots, holder);
        return holder;
    }
}
