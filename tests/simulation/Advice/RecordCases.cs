using Orchestrator.Manager.Routes.DnsRecords;
using Orchestrator.Manager.Routes.State;
using Orchestrator.Manager.State;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;
using static Orchestrator.Tests.Simulation.Advice.AdviceCase;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>The leader's real reconciler keeps the address records of one route in a public zone in memory.</summary>
internal sealed class RecordCases(AdviceLab lab, SortedSet<string> zone) : IAddressSteps
{
    private const string Error = "the provider's own words";

    internal static IEnumerable<AdviceCase> All =>
    [
        Shows(AddressRecordsFailing, Error, lab => new RecordCases(lab, []) { Failure = Error }.StartAsync()),
        Ends(AddressRecordsNotAdopted, lab => new RecordCases(lab, ["192.0.2.2"]).StartAsync()),
        new(new(AddressRecordsLackNode, "update") { Fills = ["ADDRESS=192.0.2.3"] }, lab => new RecordCases(lab, []).StartAsync("host3")),
        new(
            new(AddressRecordsForeign, "silence") { Shows = "(?i)silenced" }, lab => new RecordCases(lab, ["203.0.113.9"]).StartAsync()),
    ];

    public bool HasOwnServer => false;

    public bool HasSlowChanges => false;

    public DateTimeOffset? PausedUntil => null;

    private string? Failure { get; init; }

    public Task<AddressRecords> ObserveAsync(ClusterState state, AddressRecords records, CancellationToken stop) => Task.FromResult(
        AddressRecordPlan.Observe(state, records, new([.. zone]) { IsResolved = zone.Count > 0 }, lab.Now) with { IsPublicZone = true });

    public Task<AddressRecords> ChangeAsync(AddressRecords records, AddressChange change, CancellationToken stop)
    {
        if (Failure is not null)
            return Task.FromResult(records with { Error = Failure });
        zone.UnionWith(change.Added);
        zone.ExceptWith(change.Removed);
        return Task.FromResult(AddressRecordPlan.Confirm(records, change, lab.Now, TimeSpan.FromSeconds(30)));
    }

    private async Task StartAsync(string? withoutAddress = null)
    {
        foreach (var host in lab.Cluster.Hosts.Select(host => host.Id.Value).Where(host => host != withoutAddress))
            await lab.RunAsync($"node update --label-add orch.public-address=192.0.2.{host[^1]} {host}");
        await lab.CreateSecretAsync("login", "LEXICON_CLOUDFLARE_AUTH_TOKEN=token");
        await lab.RunAsync("swarm update --acme-directory https://localhost:1 --acme-dns cloudflare --acme-dns-env login --dns-records on");
        await lab.DeployWebAsync("x-orch: {routes: [{host: shop.example, tls: false, port: 80}]}");
        var (settings, reconciler) = (lab.State.Swarm!.Spec.Acme, new AddressReconciler(this, new(), new()));
        lab.EachTurn(() =>
        {
            // The leader starts this work again when the settings change.
            if (settings != lab.State.Swarm.Spec.Acme)
                (settings, reconciler) = (lab.State.Swarm.Spec.Acme, new(this, new(), new()));
            foreach (var command in reconciler.Turn(lab.State, lab.Now, CancellationToken.None).Commands)
                lab.Apply(command);
        });
    }
}
