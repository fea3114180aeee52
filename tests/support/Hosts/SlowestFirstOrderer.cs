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
    private static readonly string[] Slowest =
    [
        "labs", "hosts", "TlsApiTests", "OverlayTests", "BuiltImageTests", "HealthTests", "OneHostTests", "SecretTests", "GossipTests",
        "PageTests", "UpgradeTests", "ChaosTests", "BrowserTests", "MariaDbJournalTests", "MoveTests", "RenewalTests", "StandbyTests",
    ];

    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections) where T : ITestCollection
    {
        var seed = Environment.GetEnvironmentVariable("ORCH_TEST_SEED");
        return
        [
            .. testCollections.OrderBy(Rank)
                .ThenBy(c => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(seed + Name(c)))), StringComparer.Ordinal),
        ];
    }

    private static int Rank<T>(T collection) where T : ITestCollection =>
        Slowest.TakeWhile(name => name != Name(collection).Split('.')[^1]).Count();

    /// <summary>A class's own collection is called "Test collection for CLASS (id: …)", and its id differs between checkouts.</summary>
    private static string Name(ITestCollection collection) => collection.TestCollectionDisplayName.Split(" (id: ")[0];
}
