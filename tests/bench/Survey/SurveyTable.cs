namespace Orchestrator.Tests.Bench.Survey;

/// <summary>Collects the times, first those of the usual input and then those of the tenfold one, and prints them as one table.</summary>
internal sealed class SurveyTable
{
    private readonly List<(string Row, string Input, Via Via, double Seconds)> times = [];
    private readonly List<(string Row, string Name, double Near, double? Far)> peers = [];
    private readonly List<string> failures = [];

    internal bool IsComplete => times.Count > 0 && failures.Count == 0;

    internal static string NameOf(Via via) => via.ToString().ToLowerInvariant();

    internal void Add(string row, string input, Via via, double seconds)
    {
        times.Add((row, input, via, seconds));
        Console.Error.WriteLine($"{row}, {input}, {NameOf(via)}: {seconds:F3} s");
    }

    internal void AddPeer(string row, string name, double near, double? far)
    {
        peers.Add((row, name, near, far));
        Console.Error.WriteLine($"{row}, {name}: {near:F3} s{(far is null ? "" : $", from the laptop {far:F3} s")}");
    }

    internal void AddFailure(string failure)
    {
        failures.Add(failure);
        Console.Error.WriteLine($"FAILED: {failure}");
    }

    internal void Print()
    {
        Console.WriteLine(
            "| row | interface | usual, s | tenfold, s | growth | peer | usual, s | tenfold, s | ratio, usual | ratio, tenfold |");
        Console.WriteLine("| --- | --- | --- | --- | --- | --- | --- | --- | --- | --- |");
        foreach (var input in times.GroupBy(time => time.Row).GroupBy(row => $"{row.First().Input} and {row.Last().Input}"))
        {
            Console.WriteLine($"| **{input.Key}** | | | | | | | | | |");
            foreach (var line in input.SelectMany(row => row.GroupBy(time => (time.Row, time.Via), time => time.Seconds)))
            {
                if (line.ToList() is not [var usual, var tenfold])
                    continue;
                var (row, via) = line.Key;
                var peer = DescribePeer(row, via, usual, tenfold);
                Console.WriteLine($"| {row} | {NameOf(via)} | {usual:F3} | {tenfold:F3} | {tenfold / usual:F1} | {peer} |");
            }
        }

        failures.ForEach(failure => Console.WriteLine($"FAILED: {failure.Split('\n')[0]}"));
    }

    private string DescribePeer(string row, Via via, double usual, double tenfold)
    {
        if (peers.FindAll(peer => peer.Row == row) is not [var small, var large])
            return "| | | |";
        var isFar = via == Via.Laptop && small.Far is not null;
        var (few, many) = isFar ? (small.Far!.Value, large.Far!.Value) : (small.Near, large.Near);
        var place = via == Via.Laptop && !isFar ? " on the server" : "";
        return $"{small.Name}{place} | {few:F3} | {many:F3} | {usual / few:F2} | {tenfold / many:F2}";
    }
}
