using Orchestrator.Worker.Images.PeerDownloads;

namespace Orchestrator.Tests.Unit.Worker.Images.PeerDownloads;

/// <summary>
/// Nodes that get a layer from a manager and from each other, by the product's plans. Each one sends as much in a second as every other,
/// and divides that among those that it sends to. Node 0 is the manager.
/// </summary>
internal sealed class SharingWorld(int nodes, int chunks)
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan Rest = TimeSpan.FromMilliseconds(100);

    /// <summary>The time that a node needs to send one chunk, if it sends no other.</summary>
    private static readonly TimeSpan ChunkTime = TimeSpan.FromMilliseconds(80);

    private readonly Node[] all = [.. Enumerable.Range(0, nodes + 1).Select(n => new Node(n, nodes, chunks))];
    private readonly List<Transfer> transfers = [];

    /// <summary>A node that sends nothing any more after a share of the time for one node.</summary>
    internal (int Node, double Share)? StopsAt { get; init; }

    /// <summary>Returns when the last node has everything, as a multiple of the time that one node alone needs at least.</summary>
    internal double Run()
    {
        var min = ChunkTime * chunks;
        for (var now = TimeSpan.Zero; now < min * 20; now += Step)
        {
            var stopped = StopsAt is { } s && now > min * s.Share ? s.Node : -1;
            foreach (var node in all[1..])
            {
                while (node.Missing.Count > 0 && Ask(node, now, stopped))
                {
                }
            }

            Send(now, stopped);
            if (all[1..].All(n => n.Missing.Count == 0 || n.Number == stopped))
                return now / min;
        }

        throw new InvalidOperationException("it does not end");
    }

    private bool Ask(Node node, TimeSpan now, int stopped)
    {
        var coming = transfers.Where(t => t.To == node.Number).ToList();
        FetchSource[] sources =
        [
            .. all.Where(n => n != node).Select(n => new FetchSource(
                $"{n.Number}", n.Number == 0, coming.Count(t => t.From == n.Number), node.RestsUntil[n.Number])),
        ];
        var plan = FetchPlan.Next(
            [.. node.Missing], [.. coming.Select(t => new InFlightChunk(t.Chunk, $"{t.From}", t.Since))], sources, new(null, ChunkTime * nodes),
            now);
        if (plan.Ask is not { } asked)
            return false;
        var source = all[int.Parse(asked, System.Globalization.CultureInfo.InvariantCulture)];
        if (source.Number != stopped && SendPlan.ChooseChunk(plan.Wanted, source.Here, source.Sent) is { } chunk)
        {
            source.Sent[chunk]++;
            transfers.Add(new(source.Number, node.Number, chunk, now));
        }
        else
        {
            node.RestsUntil[source.Number] = now + Rest;
        }

        return true;
    }

    private void Send(TimeSpan now, int stopped)
    {
        var sending = transfers.Where(t => t.From != stopped).GroupBy(t => t.From).ToDictionary(g => g.Key, g => g.Count());
        foreach (var transfer in transfers.Where(t => t.From != stopped))
            transfer.Done += Step / ChunkTime / sending[transfer.From];
        foreach (var ended in transfers.Where(t => t.Done >= 1).ToList())
        {
            transfers.Remove(ended);
            all[ended.To].Missing.Remove(ended.Chunk);
            all[ended.To].Here[ended.Chunk] = true;
        }
    }

    private sealed class Node(int number, int others, int chunks)
    {
        internal int Number => number;

        internal SortedSet<int> Missing { get; } = number == 0 ? [] : [.. Enumerable.Range(0, chunks)];

        internal bool[] Here { get; } = [.. Enumerable.Repeat(number == 0, chunks)];

        internal int[] Sent { get; } = new int[chunks];

        internal TimeSpan[] RestsUntil { get; } = new TimeSpan[others + 1];
    }

    private sealed record Transfer(int From, int To, int Chunk, TimeSpan Since)
    {
        internal double Done { get; set; }
    }
}
