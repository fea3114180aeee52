using System.Collections.Immutable;
using System.Net;
using Orchestrator.Worker.Network.Plan;

namespace Orchestrator.Tests.Unit.Worker.Network;

public sealed class EjectionPlanTests
{
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly IPAddress A = new([10, 0, 0, 2]);
    private static readonly IPAddress B = new([10, 0, 0, 3]);

    [Fact]
    public void A_backend_that_does_not_answer_is_left_out_for_longer_each_time_and_forgiven_when_it_works()
    {
        var plan = At(null, 0, A);
        Assert.Contains(A, plan.Ejected);
        Assert.Contains(A, At(plan.Known, 4, A).Ejected); // connections from before
        Assert.Empty(At(plan.Known, 5).Ejected);
        plan = At(plan.Known, 6, A);
        Assert.Contains(A, At(plan.Known, 15).Ejected);
        Assert.Empty(At(plan.Known, 16).Ejected);
        Assert.NotEmpty(At(plan.Known, 25).Known);
        Assert.Empty(At(plan.Known, 26).Known);
    }

    [Fact]
    public void The_rest_has_a_limit()
    {
        var known = ImmutableDictionary<IPAddress, Ejection>.Empty.Add(A, new(Start, TimeSpan.FromSeconds(40)));
        Assert.Equal(EjectionPlan.MaxDuration, At(known, 1, A).Known[A].Duration);
    }

    [Fact]
    public void Without_another_backend_the_silent_ones_stay()
    {
        Assert.Equal([B], EjectionPlan.WithoutEjected([A, B], [A]));
        Assert.Equal([A, B], EjectionPlan.WithoutEjected([A, B], [A, B]));
        Assert.Equal([A], EjectionPlan.WithoutEjected([A], [A]));
    }

    private static EjectionPlan At(ImmutableDictionary<IPAddress, Ejection>? known, int seconds, params IPAddress[] unresponsive) =>
        EjectionPlan.Build(known ?? ImmutableDictionary<IPAddress, Ejection>.Empty, unresponsive, Start.AddSeconds(seconds));
}
