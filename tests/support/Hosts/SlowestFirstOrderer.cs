using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer(typeof(SlowestFirstOrderer))]

namespace Orchestrator.Tests.Support;

/// <summary>
/// Starts the collections that take minutes first, so that none of them runs alone at the end. The others follow in an order that depends
/// only on the text in <c>ORCH_TEST_SEED</c>.
/// </summary>
public sealed class SlowestFirstOrderer : ITestCollectionOrderer
{
    private const int SlowSeconds = 100;

    private static readonly string[] SlowestIntegrationTests =
    [
        "labs", "hosts", "TlsApiTests", "ReleasedClusterTests", "OneHostTests", "HealthTests", "RoleCrashTests", "BuiltImageTests",
        "OverlayTests", "SecretTests", "GossipTests",
    ];

    /// <summary>Integration tests also run in virtual machines, which need no checkout.</summary>
    private static readonly Lazy<string[]> SlowestAcceptanceTests = new(() => [.. ReadSlowest()]);

    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections) where T : ITestCollection
    {
        var seed = Environment.GetEnvironmentVariable("ORCH_TEST_SEED");
        return
        [
            .. testCollections.OrderBy(c => Rank(Name(c)))
                .ThenBy(c => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(seed + Name(c)))), StringComparer.Ordinal),
        ];
    }

    /// <summary>The lower, the earlier. All collections that are not slow have the same rank.</summary>
    internal static int Rank(string collection) => collection.Split(".Acceptance.") is [_, var type]
        ? SlowestAcceptanceTests.Value.TakeWhile(name => name != type).Count()
        : SlowestIntegrationTests.TakeWhile(name => name != collection.Split('.')[^1]).Count();

    /// <summary>A row is "TIER SECONDS FOLDER.CLASS[.METHOD]". The methods of a class run one after the other.</summary>
    private static IEnumerable<string> ReadSlowest() =>
        from line in File.ReadLines(Checkout.At("scripts/test/acceptance.txt"))
        where line is [not '#', ..]
        let row = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        group int.Parse(row[1], CultureInfo.InvariantCulture) by string.Join('.', row[2].Split('.').Take(2)) into type
        where type.Sum() >= SlowSeconds
        orderby type.Sum() descending
        select type.Key;

    /// <summary>A class's own collection is called "Test collection for CLASS (id: …)", and its id differs between checkouts.</summary>
    private static string Name(ITestCollection collection) => collection.TestCollectionDisplayName.Split(" (id: ")[0];
}
