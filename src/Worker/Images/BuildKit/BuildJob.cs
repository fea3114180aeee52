using System.Collections.Concurrent;
using Google.Protobuf.WellKnownTypes;
using Orchestrator.Shared.Rpc;
using Orchestrator.Worker.Images.BuildKit.Messages;

namespace Orchestrator.Worker.Images.BuildKit;

/// <summary>
/// One build of a client. Its calls come in any order: Solve names the outputs, Status reads the progress, and the gateway's calls start
/// the build and end it.
/// </summary>
/// <param name="request">The request of Solve.</param>
internal sealed class BuildJob(SolveRequest request, TimeProvider time) : IDisposable
{
    private readonly TaskCompletionSource<ReturnRequest> returned = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource ended = new();
    private readonly ConcurrentBag<IDisposable> kept = [];
    private readonly DateTimeOffset created = time.GetUtcNow();

    internal BuildStatus Status { get; } = new(request.Ref, time);

    internal SolveRequest Request => request;

    /// <summary>The client's request to the frontend. It comes with Solve or by the gateway.</summary>
    internal FrontendRequest? Frontend { get; set; }

    /// <summary>The client has finished with the gateway.</summary>
    internal Task<ReturnRequest> Returned => returned.Task;

    /// <summary>Cancelled when Solve ends.</summary>
    internal CancellationToken Ended => ended.Token;

    /// <summary>The results in the response of Solve.</summary>
    internal ConcurrentDictionary<string, string> Results { get; } = new(StringComparer.Ordinal);

    internal void Return(ReturnRequest result) => returned.TrySetResult(result);

    /// <summary>Disposes of something when the build ends.</summary>
    internal void Keep(IDisposable needed)
    {
        kept.Add(needed);
        if (ended.IsCancellationRequested)
            Release(); // a call of the gateway may go on for a moment after Solve has ended
    }

    /// <summary>Describes the build for the history.</summary>
    internal HistoryRecord Describe()
    {
        var record = new HistoryRecord
        {
            Ref = request.Ref,
            Frontend = Frontend?.Frontend ?? request.Frontend,
            Attributes = { Frontend?.Attributes ?? request.Attributes },
            Outputs = { request.Outputs },
            Created = created.ToTimestamp(),
            Results = { Results },
        };
        Status.Count(record);
        return record;
    }

    internal void End()
    {
        ended.Cancel();
        Release();
        Status.End();
    }

    private void Release()
    {
        while (kept.TryTake(out var needed))
            needed.Dispose();
    }

    public void Dispose() => ended.Dispose();
}

/// <summary>
/// The builds by name: those in progress, and the last ones that ended, because a client may ask for their status a little late.
/// </summary>
internal sealed class BuildJobs(TimeProvider time)
{
    private const int MaxEnded = 16;

    private readonly AwaitableMap<BuildJob> jobs = new(time);
    private readonly ConcurrentQueue<string> ended = new();

    internal IEnumerable<BuildJob> Running => jobs.All.Where(j => !j.Ended.IsCancellationRequested);

    internal bool Has(string reference) => jobs.Has(reference);

    internal BuildJob Begin(SolveRequest request)
    {
        var job = new BuildJob(request, time);
        return jobs.TryAdd(request.Ref, job)
            ? job
            : throw new RpcException(RpcStatus.AlreadyExists, $"the build {request.Ref} exists already");
    }

    /// <summary>The build with this name. Waits a moment, if Solve has not been called yet.</summary>
    internal async Task<BuildJob> FindAsync(string reference, CancellationToken stop) =>
        await jobs.FindAsync(reference, stop) ?? throw new RpcException(RpcStatus.NotFound, $"no such job {reference}");

    internal void End(BuildJob job)
    {
        job.End();
        ended.Enqueue(job.Request.Ref);
        while (ended.Count > MaxEnded && ended.TryDequeue(out var oldest))
        {
            if (jobs.TryRemove(oldest, out var old))
                old.Dispose();
        }
    }
}
