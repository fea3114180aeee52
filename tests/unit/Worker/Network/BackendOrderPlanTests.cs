using System.Collections.Immutable;
using System.Net;
using Orchestrator.Worker.Network;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class BackendOrderPlanTests
{
    [Fact]
    public void Neighbours_begin_with_one_backend_after_the_other()
    {
        Assert.Equal([Ip(1), Ip(0)], BackendOrderPlan.Order([], Backends(2), 1));
        Assert.Equal([Ip(0), Ip(1)], BackendOrderPlan.Order([Ip(1)], Backends(2), 254));
    }

    [Fact]
    public void A_backend_that_comes_or_goes_changes_two_positions_at_most()
    {
        var backends = Backends(200);
        var order = BackendOrderPlan.Order([], backends, 7);
        for (var step = 0; step < 300; step++)
        {
            backends = step % 3 == 0 ? backends.Add(Ip(200 + step)) : backends.RemoveAt(step * 31 % backends.Length);
            var next = BackendOrderPlan.Order(order, backends, 7);
            Assert.Equal(backends.Length, next.Length);
            Assert.Empty(backends.Except(next));
            Assert.InRange(VirtualRulesPlan.Differing(order, next).Union(VirtualRulesPlan.Differing(next, order)).Count(), 1, 2);
            order = next;
        }
    }

    [Fact]
    public void Containers_that_saw_a_service_grow_begin_with_different_backends()
    {
        var firsts = Enumerable.Range(0, 250).Select(rotation => Enumerable.Range(2, 49)
            .Aggregate(Backends(1), (order, count) => BackendOrderPlan.Order(order, Backends(count), rotation))[0]).ToList();
        Assert.InRange(firsts.Distinct().Count(), 40, 50);
        Assert.InRange(firsts.CountBy(first => first).Max(count => count.Value), 5, 15);
    }

    [Fact]
    public void An_address_that_has_not_changed_keeps_its_entry()
    {
        VirtualAddress web = new("front", Ip(1000), Backends(3)), api = new("front", Ip(1001), Backends(20));
        var ordered = BackendOrderPlan.Order([], [], [web, api], 5);
        var next = BackendOrderPlan.Order([web, api], ordered, [web, api with { Backends = Backends(19) }], 5);
        Assert.Same(ordered[0], next[0]);
        Assert.Equal(Ip(5), next[1].Backends[0]);
        Assert.Equal([Ip(19)], VirtualRulesPlan.Lost(ordered, next));
    }

    private static ImmutableArray<IPAddress> Backends(int count) => [.. Enumerable.Range(0, count).Select(Ip)];

    private static IPAddress Ip(int number) => new([10, 0, (byte)(number >> 8), (byte)number]);
}
