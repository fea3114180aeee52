using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Compose;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Unit.Cli.Commands.ProjectFiles;

namespace Orchestrator.Tests.Unit.Cli.Commands.Stacks;

/// <summary>The keys are those of the service <c>web</c>. Its neighbour <c>worker</c> has none, so it shows the stack's defaults.</summary>
public sealed class DialectTests : MountScene
{
    private const string ForSwarm = "deploy: {replicas: 2, update_config: {delay: 1s}}";

    private ServiceSpec Worker => Spec.Services.Single(service => service.Name == "app_worker");

    [Theory]
    [InlineData("", "compose")]
    [InlineData("deploy: {resources: {limits: {memory: 1G}}}", "compose")]
    [InlineData("deploy: {mode: replicated-job}", "compose")]
    [InlineData("deploy: {labels: {orch.compose: keys}}", "compose")]
    [InlineData($"restart: always, {ForSwarm}", "compose")]
    [InlineData($"profiles: [off], {ForSwarm}", "compose")]
    [InlineData(ForSwarm, "swarm")]
    [InlineData("restart: always, deploy: {mode: global}", "swarm")]
    [InlineData("restart: always, deploy: {placement: {constraints: [node.role==manager]}}", "swarm")]
    [InlineData("restart: always, deploy: {labels: [traefik.enable=true]}", "swarm")]
    public async Task One_service_decides_for_the_stack_and_only_the_first_deploy_says_so(string keys, string dialect)
    {
        Assert.Contains($"dialect {dialect}", await DeployAsync(WithWeb(keys)), StringComparison.Ordinal);
        AssertDialect(dialect);
        Assert.Equal("", await DeployAsync(WithWeb(keys)));
    }

    [Theory]
    [InlineData("", "replicas: 2", "compose")]
    [InlineData("", "restart_policy: {delay: 1s}", "compose")]
    [InlineData("version: '2.4'", "replicas: 2", "compose")]
    [InlineData("version: '3.8'", "resources: {}", "compose")]
    [InlineData("version: '3'", "replicas: 1", "swarm")]
    [InlineData("version: '3.8'", "replicas: 2", "swarm")]
    [InlineData("version: 3", "restart_policy: {delay: 1s}", "swarm")]
    public async Task A_setting_that_Compose_reads_too_counts_only_in_a_file_of_version_3(string top, string setting, string dialect)
    {
        await DeployAsync($"{top}\n{WithWeb($"deploy: {{{setting}}}")}");
        AssertDialect(dialect);
    }

    [Theory]
    [InlineData(1, "compose")]
    [InlineData(2, "swarm")]
    public async Task The_restart_of_another_service_outweighs_only_a_single_replica(int replicas, string dialect)
    {
        var web = WithWeb($"deploy: {{replicas: {replicas}}}");
        await DeployAsync($"version: '3'\n{web[..^1]}, cache: {{image: redis, restart: always}}}}");
        Assert.Equal(dialect, Worker.Labels[Dialect.Label]);
    }

    [Theory]
    [InlineData("", "compose")]
    [InlineData(ForSwarm, "swarm")]
    public async Task A_detected_dialect_gives_the_specs_of_a_stated_one(string keys, string dialect)
    {
        await DeployAsync(WithWeb($"volumes: [/data], {keys}"));
        var detected = ModelJson.Digest(Spec);
        Spec = new();
        await DeployAsync($"x-orch: {{dialect: {dialect}}}\n{WithWeb($"volumes: [/data], {keys}")}");
        Assert.Equal(detected, ModelJson.Digest(Spec));
    }

    [Theory]
    [InlineData("ports: ['80:80']")]
    [InlineData("restart: always")]
    [InlineData("restart: always, deploy: {mode: global}")]
    [InlineData("deploy: {replicas: 2}")]
    public async Task A_dialect_that_matters_to_no_service_is_not_mentioned(string keys) =>
        Assert.Equal("", await DeployAsync($"services: {{web: {{image: web, {keys}}}}}"));

    [Fact]
    public async Task A_stack_of_0_14_gets_the_label_and_the_rules_of_a_new_one()
    {
        await DeployAsync(WithWeb(ForSwarm));
        var fresh = ModelJson.Digest(Spec);
        RemoveLabels(ReleaseLabel.Name);
        await DeployAsync(WithWeb(ForSwarm));
        Assert.Equal(fresh, ModelJson.Digest(Spec));
    }

    [Fact]
    public async Task A_stack_from_Docker_has_the_dialect_swarm_whatever_its_file_shows()
    {
        await DeployAsync("services: {web: {image: web}}");
        RemoveLabels(ReleaseLabel.Name, Dialect.Label, ComposeRules.Label);
        await DeployAsync(WithWeb(""));
        AssertDialect("swarm");
    }

    [Fact]
    public async Task The_job_of_a_hook_has_the_label_of_the_release()
    {
        await DeployAsync(WithWeb("pre_start: [{command: [true]}]"));
        Assert.Equal(3, Spec.Services.Count(service => service.Labels[ReleaseLabel.Name] == ReleaseLabel.Value));
    }

    [Theory]
    [InlineData("every-deploy", true)]
    [InlineData("on-change", false)]
    public async Task A_service_with_the_key_run_ends_in_every_dialect_and_its_recovered_file_has_the_key(string run, bool reruns)
    {
        await DeployAsync($"x-orch: {{dialect: swarm}}\nservices: {{worker: {{image: web, x-orch: {{run: {run}}}}}}}");
        Assert.Equal((reruns, RestartCondition.OnFailure), (Worker.Orch!.RunsAtEveryDeploy, Worker.TaskTemplate.RestartPolicy?.Condition));
        Assert.Contains($"run: {run}", ComposeWriter.Write(RecoveredFile.Build(Spec, "app", name => name)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("restart: always", "", "give it \"restart: on-failure\"")]
    [InlineData("deploy: {mode: replicated-job}", "", "remove its mode or this key")]
    [InlineData("", "depends_on: {worker: {condition: service_completed_successfully}}", "remove its x-orch.run")]
    public async Task The_key_run_is_refused_where_it_cannot_work(string worker, string web, string advice)
    {
        const string Keys = "image: web, x-orch: {run: every-deploy}";
        var ran = await TryAsync($"services: {{worker: {{{Keys}, {worker}}}, web: {{image: web, {web}}}}}");
        Assert.Equal(1, ran.Code);
        Assert.Contains(advice, ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", ForSwarm, "compose")]
    [InlineData(ForSwarm, "", "swarm")]
    public async Task A_service_that_is_added_later_gets_the_stored_dialect(string first, string second, string dialect)
    {
        await DeployAsync($"services: {{web: {{image: web, {first}}}}}");
        await DeployAsync(WithWeb(second));
        AssertDialect(dialect);
    }

    [Theory]
    [InlineData("", "swarm")]
    [InlineData(ForSwarm, "compose")]
    public async Task The_key_changes_the_dialect_of_deployed_services_and_it_stays_without_the_key(string keys, string dialect)
    {
        await DeployAsync(WithWeb(keys));
        await DeployAsync($"x-orch: {{dialect: {dialect}}}\n{WithWeb(keys)}");
        AssertDialect(dialect);
        await DeployAsync(WithWeb(keys));
        AssertDialect(dialect);
    }

    [Fact]
    public async Task A_stack_of_0_13_with_the_words_of_Compose_has_that_dialect()
    {
        await DeployAsync(WithWeb(""));
        var fresh = ModelJson.Digest(Spec);
        RemoveLabels(Dialect.Label, ReleaseLabel.Name);
        Assert.Equal("", await DeployAsync(WithWeb("")));
        Assert.Equal(fresh, ModelJson.Digest(Spec));
    }

    [Theory]
    [InlineData("")]
    [InlineData("restart: unless-stopped")]
    [InlineData("restart: 'on-failure:3'")]
    [InlineData("restart: 'no', deploy: {resources: {limits: {memory: 1G}}}")]
    [InlineData("ports: ['80:80']")]
    [InlineData("x-orch: {run: every-deploy}")]
    [InlineData("deploy: {mode: replicated-job}")]
    [InlineData("deploy: {restart_policy: {condition: on-failure}}")]
    [InlineData(ForSwarm)]
    [InlineData("deploy: {labels: {orch.compose: keys}}", true)]
    public async Task The_file_that_is_made_of_a_stack_has_only_the_labels_that_its_user_has_set(string keys, bool hasLabel = false)
    {
        await DeployAsync(WithWeb(keys));
        var (deployed, recovered) = (ModelJson.Digest(Spec), ComposeWriter.Write(RecoveredFile.Build(Spec, "app", name => name)));

        await DeployAsync(recovered);

        Assert.Equal(hasLabel, recovered.Contains("orch.", StringComparison.Ordinal));
        Assert.Equal(deployed, ModelJson.Digest(Spec));
    }

    [Fact]
    public async Task The_file_that_is_made_of_a_stack_gives_a_new_stack_the_same_dialect()
    {
        await DeployAsync(WithWeb(""));
        var recovered = ComposeWriter.Write(RecoveredFile.Build(Spec, "app", name => name));
        Spec = new();
        await DeployAsync(recovered);
        AssertDialect("compose");
    }

    [Theory]
    [InlineData("", "swarm")]
    [InlineData("x-orch: {dialect: compose}", "compose")]
    public async Task The_output_of_stack_config_has_the_dialect_of_its_file(string top, string dialect)
    {
        Write("given.yml", $"{top}\n{WithWeb(ForSwarm)}");
        await DeployAsync((await Run.OrchAsync(["stack", "config", "-c", "given.yml"], At(""))).Out);
        AssertDialect(dialect);
    }

    private static string WithWeb(string keys) => $"services: {{worker: {{image: web}}, web: {{image: web, {keys}}}}}";

    private void RemoveLabels(params string[] names) => Spec = Spec with
    {
        Services = [.. Spec.Services.Select(one => one with { Labels = one.Labels.ExceptBy(names, pair => pair.Key).ToDictionary() })],
    };

    private void AssertDialect(string dialect)
    {
        Assert.All(Spec.Services, service => Assert.Equal(dialect, service.Labels[Dialect.Label]));
        Assert.Equal(RestartCondition.OnFailure, Worker.TaskTemplate.RestartPolicy?.Condition);
        Assert.True(ComposeRules.Has(Worker.Labels, ComposeRules.SlowStart));
        Assert.Equal(dialect == "swarm", ComposeRules.Has(Worker.Labels, ComposeRules.Recycled));
    }
}
