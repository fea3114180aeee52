using System.Text.Json;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Volumes;
using Orchestrator.Worker.Agent.Replication;
using Orchestrator.Worker.Agent.Volumes;

namespace Orchestrator.Worker.Agent.Standbys;

/// <summary>
/// Reads a copy that is about to go, and has its holder read the same files. That may take hours, so it runs beside the volume's loop, and
/// holds no lock. Thread-safe.
/// </summary>
internal sealed class CopyVerifier(VolumeContext volume)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10), ReadTimeout = TimeSpan.FromMinutes(2);

    /// <summary>A small copy gets its result in the first attempt.</summary>
    private static readonly TimeSpan FirstWait = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Longer than the pause between two attempts, so that the next one finds the result. Twice the comparison's duration is added, because
    /// a deletion may read its copy once more in between.
    /// </summary>
    private static readonly TimeSpan MinResultLifetime = TimeSpan.FromMinutes(10);

    private readonly VolumeServices services = volume.Services;
    private readonly Lock guard = new();
    private readonly List<Verification> known = [];

    /// <summary>Null: the holder lives, its data descends from the copy, and it has just read the copy's files.</summary>
    internal async Task<CopyRefusal?> VerifyAsync(VolumeRole role, RedundantCopy copy, CancellationToken stop)
    {
        if (await AskAsync(role, copy, read: null, stop) is { } refusal)
            return refusal;
        var (verification, isNew) = FindOrAdd(role, copy);
        if (isNew)
        {
            volume.Changed.NotifyAll();
            await volume.Changed.UntilAsync(() => verification.Result is not null, FirstWait, services.Time, stop);
        }

        if (verification.Result is not { } result)
            return new("it is still reading the files") { IsReading = true };
        if (result.Refusal is { IsFinal: false })
        {
            lock (guard)
                known.Remove(verification);
        }

        return result.Refusal;
    }

    /// <summary>Runs until cancelled.</summary>
    internal async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            var next = await volume.Changed.UntilAsync(() => FindPending(), stop);
            var began = services.BootTime();
            CopyRefusal? refusal = new("the comparison of the files was interrupted");
            await volume.Changed.RunWhileAsync(
                () => FindPending() == next && next.Role.HasEpochOf(volume.Newest),
                ends => services.Work.TryAsync(
                    $"comparing a copy of volume {volume.Name}", async () => refusal = await CompareAsync(next, ends), ends),
                stop);
            var now = services.BootTime();
            next.Result = new(refusal, now + MinResultLifetime + ((now - began) * 2));
            volume.Changed.NotifyAll();
        }
    }

    private Verification? FindPending()
    {
        lock (guard)
            return known.Find(one => one.Result is null);
    }

    private (Verification Verification, bool IsNew) FindOrAdd(VolumeRole role, RedundantCopy copy)
    {
        var isReceived = copy.Copy == VolumeCopyNames.Internal(volume.Name, VolumeCopyNames.Received);
        var tree = isReceived ? volume.Folder.ReceivedCopy.Folder.Data : services.Store.MountpointOf(copy.Copy);
        lock (guard)
        {
            known.RemoveAll(one => !one.Role.HasEpochOf(role) || one.Result?.Until < services.BootTime());
            if (known.Find(one => one.Copy == copy) is { } found)
                return (found, false);
            known.RemoveAll(one => one.Copy.Copy == copy.Copy);
            known.Add(new(role, copy, tree));
            return (known[^1], true);
        }
    }

    private async Task<CopyRefusal?> CompareAsync(Verification verification, CancellationToken stop)
    {
        var copy = verification.Copy;
        try
        {
            await foreach (var parts in services.Engine.ListPartsAsync(verification.Tree, stop))
            {
                if (await AskAsync(verification.Role, copy, new(parts, copy.KeptAs, copy.IsEqual), stop) is { } refusal)
                    return refusal;
            }

            return null;
        }
        catch (IOException failure)
        {
            return new($"this node cannot read its copy: {failure.Message}");
        }
    }

    private async Task<CopyRefusal?> AskAsync(VolumeRole role, RedundantCopy copy, ReadRequest? read, CancellationToken stop)
    {
        var timeout = read is null ? CallTimeout : ReadTimeout;
        using var deadline = new Deadline(timeout, services.Time, stop);
        try
        {
            var request = new VolumePeerRequest(role.Record.Name, role.Record.Id, role.Record.Epoch) { ListsCopies = true, Read = read };
            if (copy.Holder == role.Node)
                return ConfirmationPlan.Judge(role, copy, await HeldCopies.ReadAsync(volume, role.Node, request, deadline.Token));
            var (stream, reply) = await VolumePeers.CallAsync(services.Connect!, role, copy.Holder, request, deadline.Token);
            await stream.DisposeAsync();
            return ConfirmationPlan.Judge(role, copy, reply.Held);
        }
        catch (OperationCanceledException) when (deadline.HasPassed)
        {
            return new($"it does not respond within {timeout.TotalSeconds:0} seconds");
        }
        catch (Exception failure) when (failure is IOException or JsonException)
        {
            return new(failure.Message);
        }
    }

    /// <param name="Until">A boot time.</param>
    private sealed record VerificationResult(CopyRefusal? Refusal, TimeSpan Until);

    private sealed class Verification(VolumeRole role, RedundantCopy copy, string tree)
    {
        internal VolumeRole Role => role;

        internal RedundantCopy Copy => copy;

        internal string Tree => tree;

        /// <summary>Null until the comparison has ended.</summary>
        internal VerificationResult? Result { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }
    }
}
