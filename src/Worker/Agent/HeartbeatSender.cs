using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Protocol;
using Orchestrator.Worker.Agent.Load;

namespace Orchestrator.Worker.Agent;

/// <summary>
/// Sends one session's heartbeats. Each also says which endpoint table is in force on this node: the managers wait for that before they
/// stop a task on another node.
/// </summary>
/// <param name="describer">Changes to it are sent with the next heartbeat; a new tunnel key at once, because traffic waits for it.</param>
/// <param name="conditions">Changes to them are sent at once, so that a waiting deploy sees a port that cannot be opened.</param>
internal sealed class HeartbeatSender(
    IDispatcher dispatcher, AgentOptions options, NodeDescriber describer, ConditionReporter conditions, TimeProvider time)
{
    private static readonly TimeSpan FirstPeriod = TimeSpan.FromSeconds(1);

    private readonly Lock guard = new();
    private readonly Wakeup wakeup = new();
    private ulong inForce;

    internal required LoadReporter Load { get; init; }

    internal required CapacityReporter Capacity { get; init; }

    /// <param name="sequence">The message that brought the endpoints.</param>
    /// <param name="awaited">Other nodes wait for it: the next heartbeat is sent at once.</param>
    internal void InForce(ulong sequence, bool awaited)
    {
        lock (guard)
            inForce = Math.Max(inForce, sequence);
        if (awaited)
            SendNow();
    }

    /// <summary>Sends heartbeats until the session is cancelled, and cancels the session when a heartbeat fails.</summary>
    /// <param name="request">The request with which the session began.</param>
    /// <param name="first">The session's first message.</param>
    internal async Task SendAsync(Assignments first, SessionRequest request, CancellationTokenSource session)
    {
        var id = first.SessionId;
        var (known, reported, capacity) = (request.Description, request.Conditions, default(CapacityReport));
        var watching = Task.WhenAll(
            options.VolumeInventory?.WatchAsync(SendNow, session.Token) ?? Task.CompletedTask,
            options.PathMtu?.WatchAsync(known.TunnelMtu, SendNow, session.Token) ?? Task.CompletedTask,
            conditions.WatchAsync(reported, SendNow, session.Token),
            options.WireGuard?.WatchAsync(known, SendNow, session.Token) ?? Task.CompletedTask,
            options.TunnelKey?.WatchAsync(known.TunnelKey, SendNow, session.Token) ?? Task.CompletedTask);
        Load.UseSession(SendNow, first.Spread);
        var announcer = options.Stop?.Announcer;
        announcer?.UseSession(SendNow);

        // After a change of leader all nodes begin at the same time.
        var period = (first.Spread > FirstPeriod ? first.Spread : FirstPeriod) * (1 - (options.Jitter() / 2));
        try
        {
            while (true)
            {
                await wakeup.WaitAsync(period, time, session.Token);
                ulong endpoints;
                lock (guard)
                    endpoints = inForce;
                var (now, current, sent) = (describer.Current, conditions.Current, time.GetUtcNow());
                var heartbeat = new HeartbeatRequest
                {
                    NodeId = options.Node, SessionId = id, Endpoints = endpoints, Description = ReferenceEquals(now, known) ? null : now,
                    Conditions = ReferenceEquals(current, reported) ? null : current, Canaries = options.Proxy?.TakeCanarySamples(),
                    Load = Load.Take(), Requests = options.Proxy?.TakeRequestSamples(), StackDisks = options.DiskQuotas?.Report,
                    Stop = announcer?.Current, Capacity = ReferenceEquals(Capacity.Current, capacity) ? null : Capacity.Current,
                };
                var leaseBegan = options.Volumes?.Agent.BeginHeartbeat();
                var reply = await dispatcher.HeartbeatAsync(heartbeat, session.Token);
                options.Volumes?.Agent.EndHeartbeat(leaseBegan, reply);
                options.DiskQuotas?.Use(reply.DiskQuotas ?? []);
                if (now.Boot is { } boot)
                    options.Boot?.Accept(boot);
                (known, reported, capacity) = (now, current, heartbeat.Capacity ?? capacity);
                Load.UseSession(SendNow, reply.Spread);
                conditions.CompareClocks(sent, reply.Time);
                Capacity.Sample();
                period = reply.Period > TimeSpan.Zero ? reply.Period : FirstPeriod;
                if (announcer is not null && await announcer.FollowAsync(heartbeat.Stop, reply.Stop, session.Token) is { } early)
                    period = early + (reply.Spread / 10);
            }
        }
        catch (Exception) when (!session.IsCancellationRequested)
        {
            session.Cancel();
            throw;
        }
        finally
        {
            await watching.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    internal void SendNow() => wakeup.Set();
}
