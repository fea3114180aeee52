using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Orchestrator.Manager;
using Orchestrator.Manager.Raft;
using Orchestrator.Manager.State;
using Orchestrator.Shared.Rpc;

namespace Orchestrator.Tests.Simulation.Managers;

/// <summary>
/// Simulated calls and streams between addresses: run on the called process, answered late or not at all, broken when it dies or when the
/// link stays cut.
/// </summary>
/// <param name="surprised">Called with an exception that no caller should ever see.</param>
internal sealed class SimulatedRpc(SimulatedNetwork network, Action<Exception> surprised)
{
    private static readonly TimeSpan KeepAlive = TimeSpan.FromSeconds(2);

    /// <exception cref="RpcException">It refused, or it is not known what became of the call.</exception>
    internal async Task<T> CallAsync<T>(
        int from, SimulatedManager to, Func<ManagerHost, CancellationToken, Task<T>> call, TimeSpan timeout, CancellationToken stop)
    {
        var done = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        if (to.Instance is not { } instance)
        {
            await RefusedAsync(from, to);
            throw new RpcException(RpcStatus.Unavailable, "connection refused");
        }

        var server = new CancellationTokenSource();
        void Broke() =>
            network.After(network.Delay(), () => done.TrySetException(new RpcException(RpcStatus.Unavailable, "connection reset")));
        instance.Process.Died += Broke;
        network.After(timeout, () => done.TrySetException(new RpcException(RpcStatus.DeadlineExceeded, "no answer")));
        using var cancel = stop.UnsafeRegister(static (d, token) => ((TaskCompletionSource<T>)d!).TrySetCanceled(token), done);
        network.After(network.Delay(), () =>
        {
            if (!network.IsCut(from, to.Number))
                instance.Process.Run(() => _ = ServeAsync(instance, to.Number, from, call, done, server.Token));
        });
        try
        {
            return await done.Task;
        }
        finally
        {
            instance.Process.Died -= Broke;
            instance.Process.Run(server.Cancel);
        }
    }

    private async Task ServeAsync<T>(
        ManagerInstance instance, int self, int caller, Func<ManagerHost, CancellationToken, Task<T>> call, TaskCompletionSource<T> done,
        CancellationToken stop)
    {
        try
        {
            var result = await call(instance.Host, stop);
            Reply(() => done.TrySetResult(result));
        }
        catch (Exception failure)
        {
            var translated = Translate(failure);
            Reply(() => done.TrySetException(translated));
        }

        void Reply(Action set)
        {
            if (!network.IsCut(self, caller))
                network.After(network.Delay(), set);
        }
    }

    /// <summary>
    /// A stream in order. It ends with the server's; it breaks when its process dies or a message could not pass for a while.
    /// </summary>
    internal async IAsyncEnumerable<T> StreamAsync<T>(
        int from, SimulatedManager to, Func<ManagerHost, CancellationToken, IAsyncEnumerable<T>> call, Action<ManagerInstance> sends,
        [EnumeratorCancellation] CancellationToken stop)
    {
        if (to.Instance is not { } instance || network.IsCut(from, to.Number) || network.IsCut(to.Number, from))
        {
            await RefusedAsync(from, to);
            throw new RpcException(RpcStatus.Unavailable, "connection refused");
        }

        var items = Channel.CreateUnbounded<T>();
        var server = new CancellationTokenSource();
        var ready = default(DateTimeOffset);
        void Broke() => network.After(network.Delay(), () => End(new RpcException(RpcStatus.Unavailable, "connection reset")));
        void End(Exception? why) => items.Writer.TryComplete(why);
        instance.Process.Died += Broke;
        network.After(network.Delay(), () => instance.Process.Run(() => _ = ServeStreamAsync()));
        try
        {
            while (await items.Reader.WaitToReadAsync(stop)) // not ReadAllAsync, which leaves the simulation's thread
            {
                while (items.Reader.TryRead(out var item))
                    yield return item;
            }
        }
        finally
        {
            instance.Process.Died -= Broke;
            // A server that is cut off learns it from silence.
            network.After(network.IsCut(from, to.Number) ? KeepAlive : network.Delay(), () => instance.Process.Run(server.Cancel));
        }

        async Task ServeStreamAsync()
        {
            try
            {
                await foreach (var item in call(instance.Host, server.Token))
                {
                    sends(instance);
                    Send(() => items.Writer.TryWrite(item));
                }

                Send(() => End(null));
            }
            catch (OperationCanceledException) when (server.IsCancellationRequested)
            {
                End(null);
            }
            catch (Exception failure)
            {
                var translated = Translate(failure);
                Send(() => End(translated));
            }
        }

        void Send(Action arrive)
        {
            if (network.IsCut(to.Number, from))
            {
                network.After(KeepAlive, () =>
                {
                    End(new RpcException(RpcStatus.Unavailable, "connection lost"));
                    instance.Process.Run(server.Cancel);
                });
                return;
            }

            var now = network.Now;
            var at = now + network.Delay();
            ready = at > ready ? at : ready;
            network.After(ready - now, arrive);
        }
    }

    private Task RefusedAsync(int from, SimulatedManager to) =>
        network.WaitAsync(network.IsCut(from, to.Number) || network.IsCut(to.Number, from) ? KeepAlive : network.Delay());

    private Exception Translate(Exception failure)
    {
        if (failure is RpcException)
            return failure;
        if (failure is ClusterUnavailableException or NotLeaderException or ProposalDroppedException or MembershipException)
            return new RpcException(RpcStatus.Unavailable, failure.Message);
        if (failure is OperationCanceledException)
            return new RpcException(RpcStatus.Cancelled, failure.Message);
        surprised(failure);
        return new RpcException(RpcStatus.Internal, failure.Message);
    }
}
