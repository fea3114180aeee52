namespace Orchestrator.Tests.Unit.Manager.Routes.DnsRecords.Providers;

/// <summary>A <see cref="RecordScene"/> whose leader calls a provider's API, and asks the zone's name server.</summary>
internal sealed class ProviderScene : IDisposable
{
    internal const string Shop = $"shop.{FakeZone.Name}";

    /// <param name="login">Null: the usual one.</param>
    internal ProviderScene(string provider, string? login = null)
    {
        (Provider, Api) = (provider, FakeApi.Create(provider, Zone));
        Records = new(Api.Open(provider, login));
    }

    internal string Provider { get; }

    internal FakeZone Zone { get; } = new();

    internal FakeApi Api { get; }

    internal RecordScene Records { get; }

    internal IEnumerable<string> Codes => Records.Cluster.Codes;

    internal void Point(string host, string nodes, bool isProxied = false) =>
        Zone.Add(nodes.Select(node => new FakeRecord(host, "A", $"192.0.2.{node}", isProxied ? 1 : 3600, isProxied)));

    /// <summary>Gives the name a route, and expects all nodes in its records.</summary>
    internal Task ServeAsync(string host = Shop)
    {
        Records.AddRoutes(host);
        return ExpectAsync(host, "123");
    }

    internal Task LoseAsync(string host, int node, string left)
    {
        Records.Cluster.Lose(new($"node-{node}"));
        return ExpectAsync(host, left);
    }

    /// <summary>After some seconds the name has the addresses of these nodes, and the cluster has no problem about records.</summary>
    internal async Task ExpectAsync(string host, string nodes, int seconds = 1)
    {
        await Records.RunAsync(seconds);
        Assert.DoesNotContain(Records.Cluster.Problems, problem => problem.Code.StartsWith("AddressRecords", StringComparison.Ordinal));
        Assert.Equal(nodes, Zone.Show(host));
    }

    /// <summary>Returns the message of the cluster's only problem about records.</summary>
    internal async Task<string> ExpectProblemAsync(string code, int seconds = 1)
    {
        await Records.RunAsync(seconds);
        var found = Assert.Single(Records.Cluster.Problems, problem => problem.Code.StartsWith("AddressRecords", StringComparison.Ordinal));
        Assert.Equal(code, found.Code);
        return found.Line;
    }

    public void Dispose()
    {
        Api.Dispose();
        Zone.Dispose();
    }
}
