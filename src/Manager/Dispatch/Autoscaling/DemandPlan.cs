using System.Globalization;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Protocol;

namespace Orchestrator.Manager.Dispatch.Autoscaling;

/// <summary>The replicas that one measure asks for, as a range: samples may be missing.</summary>
/// <param name="Low">Proved by the samples. Only this can raise the count.</param>
/// <param name="High">Not excluded by the samples. The count does not fall below it.</param>
/// <param name="Reason">The measure and its target, in words.</param>
internal sealed record Demand(double Low, double High, string Reason)
{
    /// <summary>Names the samples that should be there and are not.</summary>
    internal string? Problem { get; init; }

    /// <summary>It is counted and not sampled, so it has no tolerance, and any value above zero needs a replica.</summary>
    internal bool IsExact { get; init; }
}

/// <summary>Turns the samples of a service into the demand of each of its measures: the sum of the load, divided by the target.</summary>
internal static class DemandPlan
{
    private const double OneCpu = 1000;
    private const double NanosPerMilli = 1e6;

    /// <summary>Tasks that use this share of the CPU that they can get are saturated.</summary>
    private const double Saturation = 0.9;

    /// <summary>The same for a target that is itself near the limit. A throttled task is measured a little below its limit.</summary>
    private const double Full = 0.97;

    internal static List<Demand> Plan(AutoscaleContext context)
    {
        var (config, resources, demands) = (context.Config, context.Service.Spec.TaskTemplate.Resources, new List<Demand>());
        if (config.Requests is { } rate)
            demands.Add(OfRequests(context, rate));
        if (config.Metric is { } metric)
            demands.Add(MetricPlan.Plan(context, metric));
        demands.AddRange((config.Schedule ?? []).Select(window => WindowPlan.Plan(context, window)));
        if (!config.MeasuresTasks)
            return demands;
        var tasks = ServingTasks.Read(context);
        if (config.Cpu is { } cpu)
        {
            var size = Size(resources, amounts => amounts.NanoCpus) / NanosPerMilli ?? OneCpu;
            var target = size * cpu / 100;
            var demand = OfTasks(context, tasks, load => load.MilliCpus, target, mean => Describe("CPU", mean / size, cpu));
            demands.Add(OfSaturation(context, tasks, target) is { } more && more.Low > demand.Low ? more : demand);
        }

        if (config.MemoryBytes is { } bytes)
            demands.Add(OfTasks(context, tasks, load => load.MemoryBytes, bytes, mean => DescribeBytes(mean, bytes)));
        else if (config.Memory is { } memory && Size(resources, amounts => amounts.MemoryBytes) is { } full)
            demands.Add(OfTasks(context, tasks, load => load.MemoryBytes, full * memory / 100, m => Describe("memory", m / full, memory)));
        return demands;
    }

    private static Demand OfRequests(AutoscaleContext context, int target)
    {
        var rate = context.Loads.SumRequests(context.Service.Id) ?? 0;
        return new(
            rate / target, Math.Max(rate / target, context.UncountedRequests is null ? 0 : context.Replicas),
            string.Create(CultureInfo.InvariantCulture, $"{rate:0} requests a second, and the target is {target} for each replica"));
    }

    /// <summary>
    /// A task that warms up counts with no more than the mean of the others: its start raises nothing, but the load that it has taken from
    /// them is not lost. A task without a sample may have any load.
    /// A task that is no longer ready may be overloaded although its samples are low, so the count does not fall for it.
    /// </summary>
    private static Demand OfTasks(
        AutoscaleContext context, ServingTasks tasks, Func<TaskLoad, double> value, double target, Func<double, string> describe)
    {
        if (tasks.Warm.Count == 0)
            return new(0, context.Replicas, "") { Problem = tasks.Problem };
        var mean = tasks.Warm.Average(task => value(task.Load!));
        var known = mean * tasks.Warm.Count;
        var low = known + tasks.Warming.Sum(task => task.Load is null ? 0 : Math.Min(value(task.Load), mean));
        var hidden = tasks.NotReady.Sum(load => Math.Max(0, target - value(load)));
        var high = (known + hidden + (mean * tasks.Warming.Count)) / target;
        return new(low / target, Math.Max(high, tasks.Silent > 0 ? context.Replicas : 0), describe(mean)) { Problem = tasks.Problem };
    }

    /// <summary>
    /// Saturated tasks do not show how much more they would use, so the demand is a guess: twice their number, and four times if tasks that
    /// were just added are saturated too. Proportional steps would need six rounds for a tenfold load. Null: they are not saturated.
    /// </summary>
    private static Demand? OfSaturation(AutoscaleContext context, ServingTasks tasks, double target)
    {
        if (tasks.Warm.Count == 0)
            return null;
        var added = tasks.Warming.FindAll(task => task.Since + context.Timing.Lag <= context.Now);
        var warm = tasks.Warm.Average(task => task.Load!.MilliCpus);
        var counted = tasks.Warm.Count + added.Count;
        var mean = ((warm * tasks.Warm.Count) + added.Sum(task => Math.Min(task.Load?.MilliCpus ?? 0, warm))) / counted;

        // Without a limit, a program with one thread stops at one CPU.
        var limit = context.Service.Spec.TaskTemplate.Resources?.Limits?.NanoCpus is > 0 and var nanos ? nanos / NanosPerMilli : OneCpu;
        var isSaturated = mean >= Math.Clamp(target * AutoscalePlan.Tolerance, limit * Saturation, limit * Full)
            && mean >= target * Full && mean <= limit * AutoscalePlan.Tolerance;
        var replicas = counted * (added.Count > 0 ? 4 : 2);
        return isSaturated ? new(replicas, replicas, "the tasks use all the CPU that they can get") { Problem = tasks.Problem } : null;
    }

    private static double? Size(ResourceRequirements? resources, Func<ResourceAmounts, long> amount) =>
        resources?.Reservations is { } reserved && amount(reserved) > 0 ? amount(reserved)
        : resources?.Limits is { } limits && amount(limits) > 0 ? amount(limits)
        : null;

    private static string Describe(string measure, double share, int target) =>
        string.Create(CultureInfo.InvariantCulture, $"{measure} is at {share * 100:0}%, and the target is {target}%");

    private static string DescribeBytes(double mean, double target) => string.Create(
        CultureInfo.InvariantCulture, $"memory is at {mean / (1 << 20):0.#} MiB, and the target is {target / (1 << 20):0.#} MiB");

    /// <summary>
    /// The tasks that serve on nodes that are up, by the worth of their samples. Starting tasks are not among them. Those that have served
    /// and now fail a check are: overload is a common cause of that.
    /// </summary>
    private sealed class ServingTasks
    {
        private Node? silentNode;

        /// <summary>Each has a sample.</summary>
        internal List<(DateTimeOffset? Since, TaskLoad? Load)> Warm { get; } = [];

        internal List<(DateTimeOffset? Since, TaskLoad? Load)> Warming { get; } = [];

        /// <summary>The samples of the tasks in <see cref="Warm"/> that fail their readiness check.</summary>
        internal List<TaskLoad> NotReady { get; } = [];

        internal int Silent { get; private set; }

        internal string? Problem => silentNode is not null
            ? $"CPU and memory are not known: node {silentNode.Description?.Hostname} sends no samples"
            : null;

        internal static ServingTasks Read(AutoscaleContext context)
        {
            var (tasks, nodes) = (new ServingTasks(), context.State.NodeIndex);
            var warmBefore = context.Now - (context.Config.Warmup ?? AutoscaleConfig.DefaultWarmup);
            foreach (var task in context.State.Tasks.OfService(context.Service.Id))
            {
                if (task is not { Status.State: TaskState.Running, IsLive: true } || nodes.Down.ContainsKey(task.NodeId))
                    continue;
                var load = context.Loads.Find(task);
                if (task.RunningSince > warmBefore)
                    tasks.Warming.Add((task.RunningSince, load));
                else if (load is not null)
                    tasks.AddWarm(task, load);
                else
                    (tasks.Silent, tasks.silentNode) = (tasks.Silent + 1, context.State.Nodes.GetValueOrDefault(task.NodeId));
            }

            return tasks;
        }

        private void AddWarm(ServiceTask task, TaskLoad load)
        {
            Warm.Add((task.RunningSince, load));
            if (task.Status.NotReady)
                NotReady.Add(load);
        }
    }
}
