using System.Net;
using System.Net.Sockets;
using System.Text;
using Orchestrator.Manager.Routes.DnsRecords;

namespace Orchestrator.Tests.Unit.Manager.Routes.DnsRecords.Providers;

/// <param name="Value">As the provider stores it.</param>
internal sealed record FakeRecord(string Name, string Type, string Value, int Ttl = 3600, bool IsProxied = false)
{
    internal int Id { get; init; }
}

/// <summary>A zone with its name server on loopback. Its name is international, so a name in the wrong form fails.</summary>
internal sealed class FakeZone : IDisposable
{
    internal const string Name = "xn--bcher-kva.com", UnicodeName = "bücher.com", CdnAddress = "198.51.100.80";

    private readonly UdpClient socket = new(new IPEndPoint(IPAddress.Loopback, 0));
    private readonly CancellationTokenSource stop = new();
    private int lastId;

    internal FakeZone() => _ = ServeAsync(stop.Token);

    /// <summary>It is replaced, and never changed.</summary>
    internal IReadOnlyList<FakeRecord> Records { get; set; } = [];

    /// <summary>The records that the name server has, while it lags.</summary>
    internal IReadOnlyList<FakeRecord>? Served { get; set; }

    internal ZoneLookup Lookup => new([EndPoint]) { ServerPort = EndPoint.Port };

    private IPEndPoint EndPoint => (IPEndPoint)socket.Client.LocalEndPoint!;

    internal void Add(params IEnumerable<FakeRecord> records) =>
        Records = [.. Records, .. records.Select(record => record with { Id = ++lastId })];

    internal void Remove(Func<FakeRecord, bool> isChosen) => Records = [.. Records.Where(record => !isChosen(record))];

    internal void Replace(FakeRecord old, FakeRecord next) => Records = [.. Records.Select(record => record == old ? next : record)];

    internal List<FakeRecord> Find(string name, string type) => [.. Records.Where(record => record.Name == name && record.Type == type)];

    /// <summary>The last characters of the name's values, sorted.</summary>
    internal string Show(string name, string type = "A") => string.Concat(Find(name, type).Select(one => one.Value.Trim('"')[^1]).Order());

    public void Dispose()
    {
        stop.Cancel();
        socket.Dispose();
        stop.Dispose();
    }

    private static byte[] Text(string text) => [(byte)text.Length, .. Encoding.ASCII.GetBytes(text)];

    private static byte[] Wire(string name) => [.. name.Split('.').SelectMany(Text), 0];

    private static byte[] Entry(string name, int type, byte[] data) =>
        [.. Wire(name), 0, (byte)type, 0, 1, 0, 0, 0, 1, 0, (byte)data.Length, .. data];

    private async Task ServeAsync(CancellationToken ended)
    {
        while (true)
        {
            var query = await socket.ReceiveAsync(ended);
            await socket.SendAsync(Respond(query.Buffer), query.RemoteEndPoint, ended);
        }
    }

    private byte[] Respond(byte[] query)
    {
        var (labels, at) = (new List<string>(), 12);
        for (; query[at] > 0; at += query[at] + 1)
            labels.Add(Encoding.ASCII.GetString(query, at + 1, query[at]));
        var found = Resolve(string.Join('.', labels), query[at + 2]).ToList();
        byte[] start = found.Count > 0 ? [] : Entry(Name, 6, [.. Wire($"ns.{Name}"), .. Wire(Name), .. new byte[20]]);
        return
        [
            query[0], query[1], 0x85, 0x80, 0, 1, 0, (byte)found.Count, 0, (byte)Math.Sign(start.Length), 0, 0, .. query[12..(at + 5)],
            .. found.SelectMany(entry => entry), .. start,
        ];
    }

    private IEnumerable<byte[]> Resolve(string name, int type)
    {
        var all = (Served ?? Records).Append(new($"ns.{Name}", "A", "127.0.0.1")).ToLookup(record => record.Name, StringComparer.Ordinal);
        var records = all[all.Contains(name) ? name : $"*.{name.Split('.', 2)[^1]}"].ToList();
        if (records.Find(record => record.Type == "CNAME") is { } alias)
            return [Entry(name, 5, Wire(alias.Value.TrimEnd('.')))];
        var data = type switch
        {
            1 when records.Exists(record => record.IsProxied) => [IPAddress.Parse(CdnAddress).GetAddressBytes()],
            1 or 28 => Values(type == 1 ? "A" : "AAAA").Select(address => IPAddress.Parse(address).GetAddressBytes()),
            2 when name == Name => [Wire($"ns.{Name}")],
            16 => Values("TXT").Select(text => Text(text.Trim('"'))),
            _ => [],
        };
        return data.Select(one => Entry(name, type, one));

        IEnumerable<string> Values(string kind) => records.Where(record => record.Type == kind).Select(record => record.Value);
    }
}
