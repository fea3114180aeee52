using Orchestrator.Runtime.Consoles;
using Orchestrator.Runtime.Wire;

namespace Orchestrator.Runtime.Client;

/// <summary>
/// Exec and attach sessions. The shim starts the programs, reports their exits and opens the ends of a container's stdio; this process gets
/// the open files.
/// </summary>
public sealed class ShimSessions(ContainerShimClient shim, SessionLoop loop)
{
    public async Task<IExecSession> ExecAsync(string id, ExecLaunch launch, CancellationToken stop)
    {
        var request = new ShimMessage(RuntimeJson.ExecRequest.Write(new ExecRequest(id, launch)))
        {
            RepliesInline = true,
        };
        var following = new CancellationTokenSource();
        var replies = shim.ExchangeAsync(ContainerOperations.Exec, request, following.Token).GetAsyncEnumerator(CancellationToken.None);
        try
        {
            // The caller can cancel the request, but a started exec belongs to the session.
            await using var giveUp = stop.Register(following.Cancel);
            if (!await NextAsync(replies))
                throw new RuntimeException($"exec in {id}: the shim sent no reply.") { ExitCode = 126 };
            var first = replies.Current;
            var started = ContainerShimClient.Parse(first.Payload).Exec ?? throw new RuntimeException(
                $"exec in {id}: the shim's reply describes no process.");
            var ended = new TaskCompletionSource<ContainerExit>();
            var followed = FollowAsync(id, launch.ExecId, replies, ended);
            return new ExecSession(
                new(started.Pid, ended.Task, number => SignalExecAsync(id, launch.ExecId, number)),
                StdioFiles.Received(launch, first.Files), loop.Current, LeaveAsync);

            async ValueTask LeaveAsync()
            {
                if (!ended.Task.IsCompleted)
                    await following.CancelAsync();
                await followed;
                following.Dispose();
            }
        }
        catch
        {
            await following.CancelAsync();
            await replies.DisposeAsync();
            following.Dispose();
            stop.ThrowIfCancellationRequested();
            throw;
        }
    }

    /// <param name="resize">Sets the size of the container's terminal, if it has one.</param>
    public async Task<IAttachSession> AttachAsync(string id, Func<int, int, Task> resize, CancellationToken stop)
    {
        var staying = new CancellationTokenSource();
        var request = new ShimMessage(ContainerShimClient.About(id));
        var replies = shim.ExchangeAsync(ContainerOperations.Attach, request, staying.Token).GetAsyncEnumerator(CancellationToken.None);
        try
        {
            await using var giveUp = stop.Register(staying.Cancel);
            if (!await NextAsync(replies))
                throw new RuntimeException($"attach to {id}: the shim sent no reply.");
            var opened = ContainerShimClient.Parse(replies.Current.Payload).Session ?? throw new RuntimeException(
                $"attach to {id}: the shim's reply describes no session.");
            var received = replies.Current.Files;
            var files = new SessionFiles
            {
                Id = opened.Id,
                Input = opened.Input ? received[0] : null,
                Output = received[opened.Input ? 1 : 0],
                Error = opened.Error ? received[^1] : null,
            };
            return new AttachSession(files, loop.Current, () => MarkInputFinalAsync(id, opened.Id), resize, LeaveAsync);
        }
        catch
        {
            await LeaveAsync();
            stop.ThrowIfCancellationRequested();
            throw;
        }

        async ValueTask LeaveAsync()
        {
            await staying.CancelAsync();
            await replies.DisposeAsync();
            staying.Dispose();
        }
    }

    /// <summary>
    /// Reports the exit as soon as it is known, then reads to the end of the replies: leaving earlier would send a needless cancellation to
    /// the shim.
    /// </summary>
    private static async Task FollowAsync(
        string id, string exec, IAsyncEnumerator<ShimMessage> replies, TaskCompletionSource<ContainerExit> ended)
    {
        try
        {
            if (!await NextAsync(replies) || ContainerShimClient.Parse(replies.Current.Payload).Exit is not { } exit)
                throw new RuntimeException($"The exit code of exec {exec} in {id} is unknown: the shim did not report it.");
            ended.SetResult(exit);
            await NextAsync(replies);
        }
        catch (Exception error)
        {
            ended.TrySetException(error); // without effect if the exit has already been reported
        }
        finally
        {
            await replies.DisposeAsync();
        }
    }

    private static async Task<bool> NextAsync(IAsyncEnumerator<ShimMessage> replies)
    {
        try
        {
            return await replies.MoveNextAsync();
        }
        catch (ShimException error)
        {
            throw new RuntimeException(error.Message, error) { ExitCode = 126 };
        }
    }

    private Task SignalExecAsync(string id, string exec, int number) =>
        shim.CallAsync(ContainerOperations.SignalExec, new ExecSignalRequest(id, exec, number), RuntimeJson.ExecSignalRequest,
            CancellationToken.None);

    private async Task MarkInputFinalAsync(string id, int session)
    {
        try
        {
            await shim.CallAsync(
                ContainerOperations.MarkInputFinal, new StdioSessionRequest(id, session), RuntimeJson.StdioSessionRequest,
                CancellationToken.None);
        }
        catch (RuntimeException)
        {
            // The shim is gone, and the session with it.
        }
    }
}
