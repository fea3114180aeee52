using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Nodes.Hosts;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Nodes.Restarts;

/// <summary>The shell and the daemon of a host that has proved to be a certain node.</summary>
internal sealed class NodeConnection : IDisposable
{
    /// <summary>A manager without a leader gives up after 3 s. The rest is for a new login.</summary>
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(40);

    private readonly TimeProvider time;

    private NodeConnection(SshLogin login, SshHost host, RemoteHostFacts facts, Shell shell)
    {
        (Login, Host, Facts, time) = (login, host, facts, shell.Time);
        Client = host.Connect(login.Socket);
        Client.AcceptsOutdated = true;
    }

    internal SshLogin Login { get; }

    internal SshHost Host { get; }

    internal EngineClient Client { get; }

    /// <summary>As of the login, or of the last <see cref="InspectAsync"/>.</summary>
    internal RemoteHostFacts Facts { get; private set; }

    /// <summary>As of the last <see cref="ReadStateAsync"/>.</summary>
    internal bool IsLocked { get; private set; }

    /// <param name="options">The user's options of ssh. They come first, because ssh takes the first value of each option.</param>
    /// <exception cref="CommandException">The login fails, or leads to another host.</exception>
    internal static async Task<NodeConnection> OpenAsync(
        Shell shell, SshLogin login, IReadOnlyList<string> options, string nodeId, CancellationToken stop)
    {
        string[] jump = login.Jump is null ? [] : [$"ProxyJump={login.Jump}"];
        var host = new SshHost(shell, login.Name, [.. options, .. jump, SshAddress.ShortTimeout]);
        NodeConnection? connection = null;
        try
        {
            var facts = await HostInstaller.InspectAsync(host, stop);
            connection = new(login, host, facts, shell);
            await connection.VerifyAsync(nodeId, stop);
            return connection;
        }
        catch
        {
            ((IDisposable?)connection ?? host).Dispose();
            throw;
        }
    }

    /// <summary>Makes a call with a time limit, because a daemon that starts accepts connections before it responds.</summary>
    /// <exception cref="EngineUnreachableException">The daemon does not respond.</exception>
    internal static async Task<T> CallAsync<T>(
        EngineClient client, Func<EngineClient, CancellationToken, Task<T>> call, TimeProvider time, CancellationToken stop)
    {
        using var deadline = new Deadline(CallTimeout, time, stop);
        try
        {
            return await call(client, deadline.Token);
        }
        catch (OperationCanceledException late) when (deadline.HasPassed)
        {
            throw new EngineUnreachableException(
                $"the daemon at {client.Address.Url} did not respond within {CallTimeout.TotalSeconds:F0} s", late);
        }
    }

    internal Task<T> CallAsync<T>(Func<EngineClient, CancellationToken, Task<T>> call, CancellationToken stop) =>
        CallAsync(Client, call, time, stop);

    internal async Task<RemoteHostFacts> InspectAsync(CancellationToken stop) => Facts = await HostInstaller.InspectAsync(Host, stop);

    internal async Task<SwarmInfo> ReadStateAsync(CancellationToken stop)
    {
        var state = (await CallAsync((client, token) => client.GetAsync<InfoReply>("/info", token), stop)).Swarm;
        IsLocked = state.LocalNodeState == LocalNodeState.Locked;
        return state;
    }

    /// <summary>The key travels in the request's body, so it is on no command line and no disk.</summary>
    internal Task<SwarmInfo> UnlockAsync(string key, CancellationToken stop) => CallAsync(async (client, token) =>
    {
        await client.SendAsync(HttpMethod.Post, "/swarm/unlock", new SwarmUnlockRequest { UnlockKey = key }, token);
        return await ReadStateAsync(token);
    }, stop);

    /// <summary>Unlocks the manager if it is locked. Returns why the daemon cannot be used; null if it can.</summary>
    internal async Task<string?> ProbeAsync(string unlockKey, CancellationToken stop)
    {
        try
        {
            await ReadStateAsync(stop);
            if (IsLocked)
                await UnlockAsync(unlockKey, stop);
        }
        catch (EngineUnreachableException)
        {
            return "its daemon does not respond";
        }
        catch (EngineException refused)
        {
            return refused.Message;
        }

        return null;
    }

    public void Dispose()
    {
        Client.Dispose();
        Host.Dispose();
    }

    private async Task VerifyAsync(string nodeId, CancellationToken stop)
    {
        string found;
        try
        {
            found = (await ReadStateAsync(stop)).NodeId;
        }
        catch (Exception silent) when (silent is EngineUnreachableException or EngineException)
        {
            throw new CommandException($"{Login.Name}: no orch daemon responds there");
        }

        if (found != nodeId)
            throw new CommandException($"{Login.Name}: that host is {(found.Length == 0 ? "in no swarm" : $"another node ({found})")}");
    }
}
