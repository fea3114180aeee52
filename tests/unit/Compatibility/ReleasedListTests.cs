using Orchestrator.Shared.Hosting;

namespace Orchestrator.Tests.Unit.Compatibility;

/// <summary>
/// Compatibility with released versions: this version has every line of the lists in <c>Released</c>. A line may gain words at its end.
/// <c>ORCH_RELEASED=write</c> writes this version's lists.
/// </summary>
public sealed class ReleasedListTests
{
    private const int MaxShown = 50;

    private static readonly string Released = Checkout.At("tests/unit/Compatibility/Released");

    [Fact]
    public void Every_released_command_exists() => AssertKept("commands.txt", CommandList.Commands());

    [Fact]
    public void Every_released_flag_exists() => AssertKept("flags.txt", CommandList.Flags());

    [Fact]
    public void Every_released_route_exists() => AssertKept("routes.txt", RouteList.Routes());

    [Fact]
    public void Every_released_member_of_a_response_exists() => AssertKept("responses.txt", ResponseList.Members());

    /// <summary>Keeps a new route from being released without its members.</summary>
    [Fact]
    public void Every_GET_route_with_JSON_has_its_response_listed()
    {
        string[] withoutJson = ["_ping", "archive", "export", "get", "healthz", "logs", "metrics", "readyz", "ws"];
        Assert.Empty(
            RouteList.Routes().Where(route => route.StartsWith("GET ", StringComparison.Ordinal))
                .Where(route => !withoutJson.Contains(route.Split('/')[^1]))
                .Select(route => route.Replace("*", "", StringComparison.Ordinal)).Except(ResponseList.Contracts().Keys));
    }

    private static void AssertKept(string name, IEnumerable<string> lines)
    {
        var current = new SortedSet<string>(lines, StringComparer.Ordinal);
        var kept = current.SelectMany(Prefixes).ToHashSet(StringComparer.Ordinal);
        var files = Directory.GetDirectories(Released).Select(version => Path.Combine(version, name)).Where(File.Exists).ToList();
        Assert.NotEmpty(files);
        var missing = (
            from file in files.Order(StringComparer.Ordinal)
            from line in File.ReadLines(file)
            where !kept.Contains(line)
            select $"{Path.GetRelativePath(Released, file)}: {line}").ToList();
        if (missing.Count > 0)
            Assert.Fail($"This version lacks what a released version has ({missing.Count}):\n{string.Join('\n', missing.Take(MaxShown))}");

        if (Environment.GetEnvironmentVariable("ORCH_RELEASED") == "write")
            File.WriteAllLines(Path.Combine(Directory.CreateDirectory(Path.Combine(Released, Release.Version)).FullName, name), current);
    }

    private static IEnumerable<string> Prefixes(string line)
    {
        var words = line.Split(' ');
        return Enumerable.Range(1, words.Length).Select(count => string.Join(' ', words[..count]));
    }
}
