using Orchestrator.Manager.State.Commands;
using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Control;

namespace Orchestrator.Tests.Simulation.Liveness;

/// <summary>Modelled loads on real agents, dispatchers and control loops.</summary>
public sealed class AutoscaleTests
{
    private static readonly TimeSpan Cooldown = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(3);

    public static TheoryData<ulong> Seeds => [.. Enumerable.Range(1, 4).Select(s => (ulong)s)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_tenfold_step_of_requests_is_served_within_ten_seconds_even_if_the_leader_changes(ulong seed)
    {
        var (lab, web) = Serve(seed, new() { Max = 30, Requests = 20 });
        SetRate(lab, 18);
        lab.RunFor(Step);
        Assert.Equal(1, Backends(lab));
        SetRate(lab, 180);
        lab.RunFor(TimeSpan.FromMilliseconds(400 * seed));
        lab.Transfer(2);
        lab.Until(_ => Backends(lab) == 9, Step - TimeSpan.FromSeconds(2), "nine replicas serve");
        lab.RunFor(Cooldown * 2);
        Assert.Equal(9, Replicas(lab, web));
        Assert.DoesNotContain(lab.State.Services[web].AutoscaleStatus!.Decisions, decision => decision.To < decision.From);
    }

    /// <summary>Each task can use half a CPU, so the load shows only as the tasks are added.</summary>
    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_tenfold_step_of_CPU_is_served_within_ten_seconds_although_the_tasks_are_saturated(ulong seed)
    {
        var (lab, web) = Serve(seed, new() { Max = 30, Cpu = 70 });
        var cpus = 0.3;
        lab.Hosts.ForEach(host => host.Cpus = () => Math.Min(0.5, cpus / Math.Max(1, Backends(lab))));
        lab.RunFor(Cooldown + TimeSpan.FromMilliseconds(250 * seed));
        cpus *= 10;
        lab.Until(_ => Backends(lab) * 0.5 * 0.9 > cpus, Step, "no task is saturated");
        lab.RunFor(Cooldown * 2);
        Assert.InRange(Replicas(lab, web), 8, 9);
    }

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Under_a_wandering_load_and_changing_leaders_no_fall_comes_within_a_cooldown_of_a_rise(ulong seed)
    {
        var (lab, web) = Serve(seed, new() { Min = 2, Max = 12, Requests = 20 });
        var (random, seen) = (new SeededRandom(seed), new HashSet<AutoscaleDecision>());
        for (var phase = 0; phase < 8; phase++)
        {
            var mean = random.Below(260);
            if (random.Chance(40))
                lab.Transfer(1 + random.Below(3));
            for (var second = 0; second < 25; second++)
            {
                SetRate(lab, mean * (90 + random.Below(20)) / 100.0);
                lab.RunFor(TimeSpan.FromSeconds(1));
                seen.UnionWith(lab.State.Services[web].AutoscaleStatus!.Decisions);
            }

            Assert.InRange(Backends(lab), Math.Clamp(mean / 24, 2, 12), 12);
        }

        var rises = seen.Where(decision => decision.To > decision.From).ToList();
        Assert.NotEmpty(rises);
        Assert.DoesNotContain(seen, fall => fall.To < fall.From && rises.Exists(rise => rise.At < fall.At && fall.At < rise.At + Cooldown));
        SetRate(lab, 0);
        lab.Until(_ => lab.Running.Count() == 2, Long, "the minimum runs");
    }

    /// <summary>The request comes at another point of the stop with each seed.</summary>
    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_held_request_starts_the_service_without_waiting_for_a_sample_or_a_heartbeat(ulong seed)
    {
        var (lab, web) = Serve(seed, new() { Min = 0, Max = 1 });
        lab.Until(_ => Backends(lab) == 0, Long, "the proxies have no backend");
        lab.RunFor(TimeSpan.FromMilliseconds(150 * (seed - 1)));
        lab.Hosts[^1].Proxy.Hold(web);
        lab.Until(_ => Replicas(lab, web) == 1, TimeSpan.FromMilliseconds(100), "the count is 1");
        lab.Until(_ => Backends(lab) == 1, TimeSpan.FromSeconds(2), "a task serves");
        lab.RunFor(Cooldown * 2);
        Assert.Equal(1, Replicas(lab, web));
    }

    [Fact]
    public void A_request_that_is_held_while_no_manager_leads_starts_the_service_under_the_next_leader()
    {
        var (lab, web) = Serve(1, new() { Min = 0, Max = 1 });
        lab.Until(_ => !lab.Running.Any(), Long, "the service is stopped");
        lab.Hosts[^1].Proxy.Hold(web);
        lab.CutManager(1, next: 2);
        lab.Until(_ => Replicas(lab, web) == 1, Step, "the count is 1");
        lab.Until(_ => Backends(lab) == 1, Long, "a task serves");
    }

    [Fact]
    public void Running_tasks_are_sampled_only_from_the_time_that_their_service_asks_for_it()
    {
        var (lab, readings) = (new LivenessLab(seed: 1, managers: 1, nodes: 2), 0);
        lab.Hosts.ForEach(host => host.Cpus = () =>
        {
            readings++;
            return 0.6;
        });
        var web = lab.Create(RandomOperator.Service("web", 2));
        lab.RunFor(Cooldown);
        Assert.Equal(0, readings);

        var service = lab.State.Services[web];
        var spec = service.Spec with { Orch = new() { Autoscale = new() { Max = 3, Cpu = 40 } } };
        Assert.Null(lab.Do(at => new UpdateService(web, service.Version.Index, spec) { At = at }).Refusal);
        lab.Until(_ => lab.Running.Count() == 3, Step, "a third task runs");
    }

    private static (LivenessLab Lab, ServiceId Web) Serve(ulong seed, AutoscaleConfig config)
    {
        var (lab, spec) = (new LivenessLab(seed, managers: 3, nodes: 4), RandomOperator.Service("web", 1));
        var web = lab.Create(spec with
        {
            TaskTemplate = spec.TaskTemplate with { Resources = new() { Limits = new() { NanoCpus = 500_000_000 } } },
            Orch = new() { Routes = [new() { Host = "shop.test" }], Autoscale = config with { Cooldown = Cooldown } },
        });
        lab.Hosts.ForEach(host => host.Proxy.Loaded = web);
        lab.Until(_ => Backends(lab) > 0, Step, "the service serves");
        return (lab, web);
    }

    private static void SetRate(LivenessLab lab, double rate) => lab.Hosts.ForEach(host => host.Proxy.Rate = rate / lab.Hosts.Count);

    private static int Backends(LivenessLab lab) => lab.Hosts[^1].Proxy.Backends.Count;

    private static int Replicas(LivenessLab lab, ServiceId web) => (int)lab.State.Services[web].AutoscaleStatus!.Replicas;
}
