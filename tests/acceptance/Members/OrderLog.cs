using System.Globalization;

namespace Orchestrator.Tests.Acceptance.Members;

/// <summary>An order whose commit the database has acknowledged to <c>orders.py</c>. All hosts of a lab have one clock.</summary>
internal sealed record Order(string Id, string Host, string Connection, double At);

/// <summary>Reads the files of <c>orders.py</c>. They are on the machine's disk, so no power cut of a host changes them.</summary>
internal sealed class OrderLog(string folder)
{
    private const int ConnectionsPerHost = 3;

    private readonly List<Order> orders = [];
    private readonly Dictionary<string, long> positions = [];

    internal static double Now => TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds() / 1000.0;

    internal IReadOnlyList<Order> Read()
    {
        foreach (var path in Directory.GetFiles(folder))
        {
            using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            file.Position = positions.GetValueOrDefault(path);
            using var reader = new StreamReader(file);
            foreach (var line in reader.ReadToEnd().Split('\n').SkipLast(1))
            {
                var fields = line.Split(' ');
                orders.Add(new(fields[0], Path.GetFileName(path), fields[1], double.Parse(fields[2], CultureInfo.InvariantCulture)));
                positions[path] = positions.GetValueOrDefault(path) + line.Length + 1;
            }
        }
        return orders;
    }

    /// <summary>Waits until every connection of these hosts has committed a new order.</summary>
    internal async Task ProgressAsync(IEnumerable<string> hosts)
    {
        var since = Now + 1; // an acknowledgement may be on its way
        foreach (var host in hosts)
        {
            await Wait.UntilAsync(() =>
            {
                var connections = Read().Where(order => order.At > since && order.Host == host).DistinctBy(order => order.Connection);
                Assert.True(connections.Count() >= ConnectionsPerHost, $"a connection of {host} commits nothing");
                return Task.CompletedTask;
            });
        }
    }

    /// <summary>The longest time in which no connection has committed, in seconds.</summary>
    internal double LongestPause(double since) => LongestPause(Read(), since);

    /// <summary>The same for the connection that has waited longest. The host that has failed does not count.</summary>
    internal double LongestWait(double since, string? failed) =>
        Read().Where(order => order.Host != failed).GroupBy(order => order.Connection).Max(own => LongestPause(own, since));

    private static double LongestPause(IEnumerable<Order> orders, double since)
    {
        var times = orders.Select(order => order.At).Order().ToList();
        return times.Zip(times.Skip(1)).Where(pair => pair.Second > since).Select(pair => pair.Second - pair.First).DefaultIfEmpty().Max();
    }
}
