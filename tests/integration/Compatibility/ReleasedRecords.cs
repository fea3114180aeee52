using System.Text.Json;

namespace Orchestrator.Tests.Integration.Compatibility;

/// <summary>Assertions about the verdicts of versions, and about the content that <c>records.sh</c> writes.</summary>
internal static class ReleasedRecords
{
    internal static async Task AssertAsync(ReleasedCluster cluster)
    {
        Assert.Equal(["2 worked", "1 worked"], await ListVerdictsAsync(cluster, "site"));
        Assert.Equal(["3 worked", "2 failed", "1 worked"], await ListVerdictsAsync(cluster, "rolled-back"));

        // This lab has no name server, so only the stored records say that the names lead to host2, and are the cluster's.
        var prediction = (await cluster.Lab.OrchAsync("host1", "what-if", "--lose", "host2")).Output;
        var third = cluster.Fixture.HasFailoverAndPreview ? "pr-17.db.test, …" : "shop.example"; // it shows three names
        foreach (var name in (string[])["books.test", "db.test", third])
            Assert.Matches($"would leave the DNS records of .*{name}|{name}.* because the changes of DNS records fail", prediction);

        var released = JsonElement.Parse(await File.ReadAllTextAsync(cluster.Fixture.At("cluster/usage.json")));
        Assert.Empty(ListUsage(released).Except(ListUsage(await cluster.Lab.GetAsync("host1", cluster.Fixture.Id("usage")))));
    }

    private static Task<string[]> ListVerdictsAsync(ReleasedCluster cluster, string stack) =>
        cluster.LinesAsync("stack", "history", "--format", "{{.Version}} {{.Verdict}}", stack);

    private static List<string> ListUsage(JsonElement history) =>
    [
        .. from subject in history.GetProperty("Subjects").EnumerateArray()
           from series in subject.GetProperty("Series").EnumerateObject()
           select $"{subject.GetProperty("Name")} {series.Name} {series.Value}",
        .. history.GetProperty("Marks").EnumerateArray().Select(mark => $"{mark.GetProperty("At")} {mark.GetProperty("Text")}"),
    ];
}
