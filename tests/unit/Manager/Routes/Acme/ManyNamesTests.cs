using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Orchestrator.Manager.Routes.Acme;
using Orchestrator.Manager.Routes.State.Certificates;
using Orchestrator.Manager.State.Commands;
using Orchestrator.Tests.Doubles;

namespace Orchestrator.Tests.Unit.Manager.Routes.Acme;

/// <summary>The cost of certificates in a large cluster. Allocations stand for the work, since no machine changes them.</summary>
public sealed class ManyNamesTests
{
    [Fact]
    public void A_new_route_costs_a_turn_and_a_proxys_table_no_more_among_10000_names_than_among_100()
    {
        CostOfChange(100); // loads the types
        Assert.InRange(CostOfChange(10_000), 1, 2 * CostOfChange(100));
    }

    [Fact]
    public void A_turn_writes_a_bounded_number_of_records()
    {
        var scene = WithCertificates(1_000);
        foreach (var id in scene.State.Services.Keys)
            scene.Do(new RemoveService(id) { At = scene.Now });
        using var runner = Runner();
        var turn = new CertificateReconciler(runner, scene.Now, new(), NullLogger.Instance)
            .Turn(scene.State, scene.Now, CancellationToken.None);
        var edit = Assert.IsType<EditCertificates>(Assert.Single(turn.Commands));
        Assert.Equal(CertificateReconciler.MaxPlansPerTurn, edit.Certificates.Count);
    }

    [Fact]
    public void An_edit_of_a_record_that_has_changed_since_is_dropped()
    {
        var scene = WithCertificates(100);
        var stored = scene.State.SiteCertificates.Values.First();
        scene.Do(new EditCertificates { Certificates = [new() { Host = stored.Host }], At = scene.Now });
        Assert.Same(stored, scene.State.SiteCertificates[stored.Host]);
    }

    private static long CostOfChange(int names)
    {
        var scene = WithCertificates(names);
        using var runner = Runner();
        var reconciler = new CertificateReconciler(runner, scene.Now, new(), NullLogger.Instance);
        while (reconciler.Turn(scene.State, scene.Now, CancellationToken.None) is var turn && turn.WakeAt <= scene.Now)
            Assert.Empty(turn.Commands);
        var sent = scene.State;
        scene.Create(Sites.Service("new", Sites.Routes("new.example")));
        Store(scene, ["new.example"]);

        var before = GC.GetAllocatedBytesForCurrentThread();
        var next = reconciler.Turn(scene.State, scene.Now, CancellationToken.None);
        var feed = CertificateFeedPlan.Plan(sent, scene.State);
        var cost = GC.GetAllocatedBytesForCurrentThread() - before;
        Assert.True(next.WakeAt > scene.Now);
        Assert.Equal("new.example", Assert.Single(feed.Certificates).Host);
        return cost;
    }

    private static StepRunner Runner() =>
        new(null, new(), _ => throw new InvalidOperationException(), new FakeTimeProvider(), NullLogger.Instance);

    private static Scene WithCertificates(int names)
    {
        var scene = new Scene();
        foreach (var hosts in Enumerable.Range(0, names).Select(number => $"shop{number}.example").Chunk(100))
        {
            scene.Create(Sites.Service(hosts[0].Split('.')[0], Sites.Routes(hosts)));
            Store(scene, hosts);
        }

        return scene;
    }

    private static void Store(Scene scene, string[] hosts)
    {
        var issued = new IssuedCertificate { Chain = "chain", Key = "key", Issuer = "", NotAfter = scene.Now.AddDays(90) };
        var records = hosts.Select(host => new SiteCertificate { Host = host, Issued = issued });
        scene.Do(new EditCertificates { Certificates = [.. records], At = scene.Now });
    }
}
