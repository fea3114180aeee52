using System.Buffers;
using System.Collections.Immutable;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Threading.Channels;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Worker.Images.Content;
using Orchestrator.Worker.Images.Registry;

namespace Orchestrator.Worker.Images.PeerDownloads;

/// <summary>A layer that an image needs.</summary>
/// <param name="Scope">Keeps it from being collected.</param>
/// <param name="OnProgress">Receives the number of bytes that have come.</param>
internal sealed record WantedLayer(Descriptor Blob, Pins.Scope Scope, Action<long> OnProgress);

/// <summary>
/// Gets one layer from several members of the cluster at the same time, and gives the others what has arrived. One loop owns the state; the
/// calls run in the background and send it messages.
/// </summary>
internal sealed class LayerFetch
{
    /// <summary>The delay before a node that had nothing new is asked again.</summary>
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(100);

    private readonly LayerNodes members;
    private readonly RegistryClientSettings host;
    private readonly Descriptor blob;
    private readonly SharedLayer layer;
    private readonly BlobWriter writer;
    private readonly long began;
    private readonly Channel<Action> inbox = Channel.CreateUnbounded<Action>(new() { SingleReader = true });
    private readonly SortedSet<int> missing;
    private readonly List<InFlightChunk> inFlight = [];
    private readonly Dictionary<string, FetchSource> sources;
    private readonly Dictionary<string, int> failures = new(StringComparer.Ordinal);
    private readonly HashSet<string> refused = new(StringComparer.Ordinal);
    private (string Source, TimeSpan At)? asked; // a member that has not announced yet which chunk it sends
    private TimeSpan average;

    private LayerFetch(LayerNodes members, RegistryClientSettings host, Descriptor blob, SharedLayer layer, BlobWriter writer)
    {
        (this.members, this.host, this.blob, this.layer, this.writer) = (members, host, blob, layer, writer);
        began = host.Time.GetTimestamp();
        missing = [.. Enumerable.Range(0, layer.Grid.Count)];
        sources = members.Managers.ToDictionary(m => m, m => new FetchSource(m, IsManager: true), StringComparer.Ordinal);
    }

    /// <summary>False: the members cannot send the layer, because they do not have it or do not answer.</summary>
    internal static async Task<bool> TryAsync(
        LayerNodes members, RegistryClientSettings host, ImageStorage content, WantedLayer wanted, CancellationToken stop)
    {
        var (blob, scope, onProgress) = wanted;
        using var file = content.Blobs.Writer(scope);
        var shared = content.Shares.Begin(blob.Digest, new(blob.Size), file.TemporaryPath);
        try
        {
            if (await new LayerFetch(members, host, blob, shared, file).RunAsync(onProgress, stop))
            {
                await Task.Run(() => file.Commit(blob.Digest), stop);
                shared.Finish();
                return true;
            }
        }
        catch (ImageException damaged)
        {
            host.Log.LayerDamaged(blob.Digest, damaged.Message);
        }
        finally
        {
            if (!shared.IsComplete)
                content.Shares.GiveUp(blob.Digest, shared);
        }

        return false;
    }

    private TimeSpan Now => host.Time.GetElapsedTime(began);

    private async Task<bool> RunAsync(Action<long> onProgress, CancellationToken stop)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(stop);
        var calls = new List<Task>();
        try
        {
            while (missing.Count > 0 && sources.Count > 0)
            {
                var plan = FetchPlan.Next([.. missing], inFlight, [.. sources.Values], new(asked?.At, average), Now);
                if (plan.Ask is { } source)
                {
                    asked = (source, Now);
                    sources[source] = sources[source] with { Busy = sources[source].Busy + 1 };
                    calls.RemoveAll(c => c.IsCompleted);
                    calls.Add(CallAsync(source, sources[source].IsManager, layer.Grid.Write(plan.Wanted), over.Token));
                    continue;
                }

                await WaitAsync(plan.WakeAt - Now, stop);
                while (inbox.Reader.TryRead(out var act))
                    act();
                onProgress(blob.Size - missing.Sum(p => (long)layer.Grid.LengthOf(p)));
            }

            return missing.Count == 0;
        }
        finally
        {
            await over.CancelAsync();
            await Task.WhenAll(calls);
        }
    }

    private async Task WaitAsync(TimeSpan max, CancellationToken stop)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(stop);
        late.CancelAfter(max.RoundedUp());
        try
        {
            await inbox.Reader.WaitToReadAsync(late.Token);
        }
        catch (OperationCanceledException) when (!stop.IsCancellationRequested)
        {
            // Time to decide again.
        }
    }

    /// <summary>One call to a member. It never throws: it posts its result to the loop.</summary>
    private async Task CallAsync(string source, bool isManager, string wanted, CancellationToken stop)
    {
        int? chunk = null;
        var askedAt = Now;
        try
        {
            using var timeout = CancellationTokenSource.CreateLinkedTokenSource(stop);
            timeout.CancelAfter(host.IdleTimeout);
            using var response = await members.AskAsync(source, blob.Digest, wanted, timeout.Token);
            chunk = ChunkIn(response);
            var (from, others) = (Now, members.Learn(response));
            var isWanted = new TaskCompletionSource<bool>(TaskCreationOptions.RunContinuationsAsynchronously);
            Post(() => isWanted.SetResult(OnResponse(source, chunk, askedAt, from, others)));
            if (chunk is not null && !await isWanted.Task.WaitAsync(timeout.Token))
                Post(() => Ended(source, null, TimeSpan.Zero));
            else if (chunk is { } number)
                await TakeAsync(new(source, isManager), number, from, await response.Content.ReadAsStreamAsync(timeout.Token), timeout);
            else if (response.StatusCode == HttpStatusCode.NoContent)
                Post(() => Ended(source, null, RetryDelay));
            else
                Post(() => Absent(source, mayCome: response.StatusCode == HttpStatusCode.NotFound));
        }
        catch (Exception failure) when (failure is HttpRequestException or IOException or OperationCanceledException)
        {
            Post(() => Failed(source, chunk));
        }
    }

    private int? ChunkIn(HttpResponseMessage response) =>
        response.StatusCode == HttpStatusCode.OK && response.Headers.TryGetValues(LayerProtocol.Chunk, out var text)
        && int.TryParse(text.First(), NumberStyles.None, CultureInfo.InvariantCulture, out var chunk) && chunk < layer.Grid.Count
            ? chunk
            : null;

    private async Task TakeAsync(FetchSource source, int chunk, TimeSpan from, Stream body, CancellationTokenSource timeout)
    {
        var length = layer.Grid.LengthOf(chunk);
        var bytes = ArrayPool<byte>.Shared.Rent(length);
        for (var have = 0; have < length;)
        {
            timeout.CancelAfter(host.IdleTimeout);
            have += await body.ReadAsync(bytes.AsMemory(have, length - have), timeout.Token) is > 0 and var read
                ? read
                : throw new EndOfStreamException();
        }

        if (source.IsManager
            || Digests.Compute(SHA256.HashData(bytes.AsSpan(0, length))) == await members.SumAsync(blob.Digest, chunk, timeout.Token))
        {
            Post(() => Arrived(source.Id, chunk, from, bytes));
            return;
        }

        host.Log.ChunkDamaged(source.Id, chunk, blob.Digest);
        Post(() => Refused(source.Id));
    }

    private void Post(Action act) => inbox.Writer.TryWrite(act);

    /// <summary>
    /// Returns false if another member has begun to send the same chunk since this one was asked. Its response is then broken off.
    /// </summary>
    private bool OnResponse(string source, int? chunk, TimeSpan askedAt, TimeSpan from, ImmutableArray<string> others)
    {
        ClearAsked(source);
        foreach (var other in others.Where(o => !refused.Contains(o)))
            sources.TryAdd(other, new(other, IsManager: false));
        if (chunk is not { } number || !missing.Contains(number) || inFlight.Exists(c => c.Chunk == number && c.Since >= askedAt))
            return false;
        inFlight.Add(new(number, source, from));
        return true;
    }

    private void Arrived(string source, int chunk, TimeSpan from, byte[] bytes)
    {
        average = average == default ? Now - from : ((average * 7) + (Now - from)) / 8;
        failures.Remove(source);
        Ended(source, chunk, TimeSpan.Zero);
        if (missing.Remove(chunk)) // otherwise another node was faster
        {
            writer.WriteAt(layer.Grid.StartOf(chunk), bytes.AsSpan(0, layer.Grid.LengthOf(chunk)));
            writer.HashUpTo(missing.Count == 0 ? blob.Size : layer.Grid.StartOf(missing.Min));
            layer.Add(chunk);
        }

        ArrayPool<byte>.Shared.Return(bytes);
    }

    /// <summary>
    /// The member is asked again after a pause, which grows. After as many failures as registries may have it is left out.
    /// </summary>
    private void Failed(string source, int? chunk)
    {
        var count = failures[source] = failures.GetValueOrDefault(source) + 1;
        Ended(source, chunk, host.RetryDelay(count));
        if (count >= host.Attempts)
            Refused(source);
    }

    /// <summary>The member does not share the layer. It may begin to: then a manager names it again.</summary>
    private void Absent(string source, bool mayCome)
    {
        Failed(source, null);
        sources.Remove(source);
        if (!mayCome)
            refused.Add(source);
    }

    private void Refused(string source)
    {
        ClearAsked(source);
        refused.Add(source);
        sources.Remove(source);
        inFlight.RemoveAll(c => c.From == source);
    }

    private void ClearAsked(string source) => asked = asked?.Source == source ? null : asked;

    private void Ended(string source, int? chunk, TimeSpan rest)
    {
        ClearAsked(source);
        inFlight.RemoveAll(c => c.From == source && c.Chunk == chunk);
        if (sources.TryGetValue(source, out var known))
            sources[source] = known with { Busy = Math.Max(0, known.Busy - 1), RetryAt = Now + rest };
    }
}
