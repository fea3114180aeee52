using Orchestrator.Manager.State.Networking;
using Orchestrator.Manager.State.Tasks;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.ProjectFiles;
using Orchestrator.Tests.Histories;
using Orchestrator.Tests.Simulation.Defaults;

namespace Orchestrator.Tests.Simulation.Histories;

/// <summary>
/// Invariant D for behaviour: after a history of files, the services have the restarts, placement and names that a first deploy of the last
/// file gives them. The history detects its dialect, and the first deploy states it.
/// </summary>
public sealed class BehaviourTests
{
    /// <summary>A service has one choice of each row, or none.</summary>
    private static readonly string[][] Keys =
    [
        ["restart: always", "restart: on-failure", "restart: 'no'"],
        ["ports: ['#080:80']", "x-orch: {routes: [{host: n#.example, port: 80}]}"],
        ["deploy: {replicas: 1}", "deploy: {replicas: 2}", "deploy: {resources: {reservations: {memory: 8M}}}"],
        ["container_name: box#", "links: ['first:store']", "domainname: n#.example", "network_mode: host"],
        ["volumes: ['/var/run/docker.sock:/app/socket']", "extra_hosts: ['host:host-gateway']"],
        ["environment: [V=1]"],
    ];

    [Theory]
    [Trait("Seeded", "true")]
    [InlineData("compose")]
    [InlineData("swarm")]
    public Task A_history_gives_the_behaviour_of_a_first_deploy_of_its_last_file(string dialect) =>
        CheckAsync(dialect, HistorySearch.ChooseSeeds([.. Seeds.Take(20)]));

    [Fact]
    public Task A_script_that_returns_to_an_earlier_version_is_not_retried() => CheckAsync("compose", [90013]);

    /// <summary>The group moves only with some of the ids that a run draws.</summary>
    [Fact]
    public Task Services_rejoin_a_group_that_has_moved_without_them() => CheckAsync("compose", Enumerable.Repeat(90009UL, 10));

    private static async Task CheckAsync(string dialect, IEnumerable<ulong> seeds)
    {
        var options = new ParallelOptions { MaxDegreeOfParallelism = Environment.ProcessorCount };
        await Parallel.ForEachAsync(seeds, options, async (seed, _) =>
        {
            var random = new SeededRandom(seed);
            var sign = dialect == "swarm" ? ", deploy: {update_config: {delay: 0s}}" : "";
            var files = Enumerable.Range(0, 2 + random.Below(3)).Select(turn => Draw(random, turn == 0 ? sign : "")).ToList();
            var end = random.Chance(70) ? TaskState.Complete : TaskState.Failed;
            var expected = await Scene.ObserveAsync([$"{files[^1]}x-orch: {{dialect: {dialect}}}"], end);
            var found = await Scene.ObserveAsync(files, end);
            Assert.True(expected == found, $"seed {seed}:\n{string.Join("---\n", files)}\nexpected:\n{expected}\nfound:\n{found}");
        });
    }

    private static string Draw(SeededRandom random, string sign)
    {
        var others = Enumerable.Range(1, 3).Where(_ => random.Chance(80)).Select(number =>
        {
            var keys = Keys.Where(_ => random.Chance(35)).Select(row => row[random.Below(row.Length)].Replace("#", $"{number}", StringComparison.Ordinal));
            return $"  s{number}: {{image: localhost:1/app, command: [idle], {string.Join(", ", keys)}}}\n";
        });
        return "services:\n  seed: {image: localhost:1/app, command: ['exit 0']}\n"
            + $"  first: {{image: localhost:1/app, command: [idle]{sign}}}\n{string.Concat(others)}";
    }

    private sealed class Scene : CheckoutScene
    {
        private protected override int Workers => 2;

        /// <summary>Deploys the files in turn, and describes each service before and after its programs end.</summary>
        internal static async Task<string> ObserveAsync(List<string> files, TaskState end)
        {
            await using var scene = new Scene();
            await scene.InitializeAsync();
            var hasSucceeded = false;
            foreach (var file in files)
            {
                scene.Write("compose.yml", file);
                var ran = await scene.TryAsync("--prune --accept TasksRegrouped");
                hasSucceeded = ran.ExitCode == 0 && scene.Cluster.Leader.State.Deploys["app"].Status.HasSucceeded;
            }

            return hasSucceeded ? await scene.DescribeAsync(end) : "the deploy fails";
        }

        private async Task<string> DescribeAsync(TaskState end)
        {
            var names = Cluster.Leader.State.ServiceIndex.InStack("app").Select(service => service.Spec.Name["app_".Length..])
                .Where(name => name != "seed").Order(StringComparer.Ordinal).ToList();
            var (lines, state) = (names.ConvertAll(Describe), Cluster.Leader.State);
            lines.Add($"the network floods: {ComposeNetworks.Floods(state.NetworkNamed("app_default")!)}");
            var running = names.SelectMany(TasksOf).Where(task => task.IsServing).Select(task => task.Id).ToHashSet();
            var exit = new ServiceTaskStatus { State = end, Cause = "TaskExited", ContainerStatus = new() { ExitCode = 1 } };
            Cluster.TaskFault = task => !running.Contains(task.Id) ? null : end == TaskState.Failed ? exit : new() { State = end };
            await Cluster.RunUntilAsync(() => false, TimeSpan.FromSeconds(30));
            var restarted = names.Select(name => $"{name} restarts {TasksOf(name).Count(task => task.IsServing)}");
            return string.Join('\n', [.. lines, .. restarted, $"seed has run {TasksOf("seed").Count} times"]);
        }

        private string Describe(string name)
        {
            var (spec, state) = (Find(name)!.Spec, Cluster.Leader.State);
            var tasks = TasksOf(name).FindAll(task => task.IsServing);
            var networks = tasks.SelectMany(task => task.Spec.Networks)
                .Select(network => $"{state.Networks.GetValueOrDefault(new(network.Target))?.Name ?? network.Target} {string.Join(' ', network.Aliases)}");
            var groups = PlacementGroup.ListMovable(spec).Select(group =>
                $"{group.Name} {(tasks.TrueForAll(task => task.NodeId == state.Volumes[group.Name].Primary) ? "together" : "apart")}");
            var labels = spec.Labels.Where(label => ComposeRules.IsRuleLabel(label.Key) || label.Key == ComposeRules.ContainerNameLabel)
                .Concat(tasks.SelectMany(task => task.Spec.ContainerSpec!.Labels)).Select(label => $"{label.Key}={label.Value}");
            var mounts = tasks.SelectMany(task => task.Spec.ContainerSpec!.Mounts).Select(mount => $"{mount.Source}:{mount.Target}");
            var facts = networks.Concat(groups).Concat(labels).Concat(mounts).Distinct().Order(StringComparer.Ordinal);
            return $"{name}: {tasks.Count} tasks, {spec.EndpointSpec?.Ports.Count ?? 0} ports, {string.Join(", ", facts)}";
        }
    }
}
