using System.Globalization;
using System.Text;
using Orchestrator.Linux;
using Orchestrator.Shared.Hosting;
using Orchestrator.Shared.Model;

namespace Orchestrator.Worker.Agent;

/// <summary>
/// The node's <see cref="NodeBoot"/>, with the file that has its generation and the address at which a leader has accepted it last. A
/// snapshot takes that file along: a restored disk has a lower generation than the cluster, and a clone has another address. Thread-safe.
/// </summary>
public sealed class BootRecord
{
    /// <summary>Each generation costs a synced write and a log entry. A snapshot of the present generation goes unnoticed.</summary>
    internal static readonly TimeSpan Interval = TimeSpan.FromHours(1);

    private readonly Lock guard = new();
    private readonly Wakeup due = new();
    private readonly string path;
    private readonly Func<string> readAddress;
    private volatile NodeBoot current;
    private volatile string? accepted;
    private string? written;
    private ulong minGeneration;

    /// <summary>The generation that the disk had at the daemon's start, and later at the last session.</summary>
    private ulong found;

    /// <param name="id">See <see cref="NodeBoot.Id"/>.</param>
    /// <param name="readAddress">Returns the host's present address.</param>
    public BootRecord(NodeId node, string path, string id, Func<string> readAddress)
    {
        (Node, this.path, this.readAddress) = (node, path, readAddress);

        // Without a valid file the node is taken for what it says.
        if (File.Exists(path) && File.ReadAllText(path).Split(' ') is [var number, var address]
            && ulong.TryParse(number, CultureInfo.InvariantCulture, out found))
            accepted = address.Trim();
        current = new() { Id = id, Address = readAddress(), Generation = found };
    }

    public NodeId Node { get; }

    /// <summary>The same object while nothing changed.</summary>
    public NodeBoot Current => current;

    /// <summary>No leader has accepted the host at its present address, so it may be a clone.</summary>
    public bool HasMoved => accepted is { } address && address != current.Address;

    /// <summary>Signalled when <see cref="HasMoved"/> may have ended.</summary>
    internal AsyncSignal Accepted { get; } = new();

    /// <summary>Reads the host's address again.</summary>
    internal void Refresh()
    {
        var address = readAddress();
        lock (guard)
            current = address == current.Address ? current : current with { Address = address };
    }

    /// <summary>Begins a generation, so that a snapshot from before is known by its number.</summary>
    internal void Advance() => Store(current.Generation + 1);

    /// <summary>A leader has opened a session. Returns whether the node has gone back in time.</summary>
    /// <param name="stored">The boot that the cluster knew until then.</param>
    internal bool Open(NodeBoot sent, NodeBoot? stored)
    {
        Accept(sent);
        lock (guard)
        {
            // The cluster may have this boot from a request whose reply was lost.
            var known = stored?.Id == sent.Id ? sent.Generation : found;
            var wentBack = known > 0 && known < stored?.Generation;
            (found, minGeneration) = (sent.Generation, Math.Max(minGeneration, stored?.Generation ?? 0));
            if (minGeneration > current.Generation)
                due.Set();
            return wentBack;
        }
    }

    /// <summary>A leader has taken a request or a heartbeat of this boot.</summary>
    internal void Accept(NodeBoot sent)
    {
        if (accepted == sent.Address)
            return;
        accepted = sent.Address;
        due.Set();
        Accepted.NotifyAll();
    }

    /// <summary>Keeps the file up to date, and begins a generation in every interval.</summary>
    internal async Task RunAsync(TimeProvider time, CancellationToken stop)
    {
        for (var began = time.GetTimestamp(); ; await due.WaitAsync(Interval - time.GetElapsedTime(began), time, stop))
        {
            var isDue = time.GetElapsedTime(began) >= Interval;
            began = isDue ? time.GetTimestamp() : began;
            ulong behind;
            lock (guard)
                behind = minGeneration > current.Generation ? minGeneration - current.Generation : 0;
            Store(current.Generation + behind + (isDue || behind > 0 ? 1u : 0));
        }
    }

    /// <summary>For one caller at a time. A generation is reported only when it is durable.</summary>
    private void Store(ulong generation)
    {
        var text = FormattableString.Invariant($"{generation} {accepted ?? current.Address}\n");
        if (text == written)
            return;
        AtomicFile.Replace(path, Encoding.UTF8.GetBytes(text));
        FileOps.SyncDirectory(Path.GetDirectoryName(path)!);
        written = text;
        lock (guard)
            current = generation == current.Generation ? current : current with { Generation = generation };
    }
}
