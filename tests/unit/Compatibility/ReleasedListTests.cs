namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>
/// Compatibility with released versions: this version has every line of the lists in <c>Released</c>. A line may gain words at its end.
/// </summary>
public sealed class ReleasedListTests
{
    private const int MaxShown = 50;

    [Fact]
    public void Every_released_command_exists() => AssertKept("commands", CommandList.Commands());

    [Fact]
    public void Every_released_flag_exists() => AssertKept("flags", CommandList.Flags());

    [Fact]
    public void Every_released_route_exists() => AssertKept("routes", RouteList.Routes());

    [Fact]
    public void Every_released_member_of_a_response_exists() => AssertKept("responses", ResponseList.Members());

    /// <summary>Keeps a new route from being released without its members.</summary>
    [Fact]
    public void Every_GET_route_with_JSON_has_its_response_listed()
    {
        string[] withoutJson = ["_ping", "archive", "ca", "export", "file", "get", "healthz", "logs", "metrics", "readyz", "stat", "ws"];
        Assert.Empty(
            RouteList.Routes().Where(route => route.StartsWith("GET ", StringComparison.Ordinal))
                .Where(route => !withoutJson.Contains(route.Split('/')[^1]))
                .Select(route => route.Replace("*", "", StringComparison.Ordinal)).Except(ResponseList.Contracts().Keys));
    }

    private static void AssertKept(string name, IEnumerable<string> lines)
    {
        var current = new SortedSet<string>(lines, StringComparer.Ordinal);
        var kept = current.SelectMany(Prefixes).ToHashSet(StringComparer.Ordinal);
        var missing = (
            from version in ReleasedLists.Versions(name)
            from line in ReleasedLists.Read(name, version)
            where !kept.Contains(line)
            select $"{version}/{name}.txt: {line}").ToList();
        if (missing.Count > 0)
            Assert.Fail($"This version lacks what a released version has ({missing.Count}):\n{string.Join('\n', missing.Take(MaxShown))}");
        ReleasedLists.WriteIfAsked(name, current);
    }

    private static IEnumerable<string> Prefixes(string line)
    {
        var words = line.Split(' ');
        return Enumerable.Range(1, words.Length).Select(count => string.Join(' ', words[..count]));
    }
}
