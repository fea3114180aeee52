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
    private static readonly string[] SlowestIntegrationTests =
    [
        "labs", "hosts", "TlsApiTests", "ReleasedClusterTests", "ReleasedRestoreTests", "ReleasedStandbyTests", "OneHostTests",
        "HealthTests", "RoleCrashTests", "BuiltImageTests", "OverlayTests", "SecretTests", "GossipTests",
    ];

    /// <summary>The longest of a full run, and then the longest of the gate.</summary>
    private static readonly string[] SlowestAcceptanceTests =
    [
        "Oracle.HistoryTests", "Oracle.GuideTests", "Volumes.StackInstantTests", "Manual.OperationPageTests", "Manual.PageTests",
        "Histories.HistoryTests", "Chaos.ChaosTests", "Watches.StackWatchTests", "Oracle.CaseTests", "Promises.ReleasedFileTests",
        "Setup.LoginTests", "SharedFolders.SharedFolderTests", "Clients.DockerPyTests", "Volumes.StandbyTests", "Manual.ExampleTests",
    ];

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
        ? SlowestAcceptanceTests.TakeWhile(name => name != type).Count()
        : SlowestIntegrationTests.TakeWhile(name => name != collection.Split('.')[^1]).Count();

    /// <summary>A class's own collection is called "Test collection for CLASS (id: …)", and its id differs between checkouts.</summary>
    private static string Name(ITestCollection collection) => collection.TestCollectionDisplayName.Split(" (id: ")[0];
}
