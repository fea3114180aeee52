using Orchestrator.Cli.Commands;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Cli.Compose;
using Orchestrator.Tests.Unit.Manager.Deploys;

namespace Orchestrator.Tests.Unit.Across;

/// <summary><c>stack deploy --only</c></summary>
public sealed class ServiceSelectionTests
{
    private const string Text = """
        services:
          web: {image: "app:1", configs: [site]}
          worker: {image: "app:1", configs: [queues]}
          migrate: {image: "app:1", depends_on: [db], x-orch: {run: before-deploy}}
          db: {image: "db:1"}
          cache: {image: "cache:1"}
          api: {image: "api:1", ports: ["8080:80"]}
        configs: {site: {content: a}, queues: {content: b}}
        """;

    private readonly ComposeFile file = ComposeReader.Read(FileScene.Inputs(Text)).File!;

    [Theory]
    [InlineData("web", "shop_migrate shop_web", "shop_site")]
    [InlineData("shop_worker", "shop_migrate shop_worker", "shop_queues")]
    [InlineData("api", "shop_api shop_migrate", "")]
    [InlineData("db", "shop_db", "")]
    [InlineData("cache", "shop_cache", "")]
    public void A_service_comes_with_its_migration_and_its_configs_and_with_nothing_else(string name, string services, string configs)
    {
        var selection = ServiceSelection.Choose(file, "shop", [name]);
        var sent = selection.Apply(FileScene.Read(Text));
        Assert.NotEqual(services.Contains("migrate", StringComparison.Ordinal), selection.ListWarnings().Any());
        Assert.Equal(services, string.Join(' ', sent.Services.Select(service => service.Name).Order(StringComparer.Ordinal)));
        Assert.Equal(configs, string.Join(' ', sent.Configs.Select(config => config.Name)));
    }

    [Fact]
    public void The_manager_learns_which_services_have_no_enabled_profile()
    {
        var reduced = ComposeReader.Read(FileScene.Inputs(Text, "services: {cache: {profiles: [fast]}}")).File!;
        Assert.Equal([("disabled", "shop_cache")], ServiceSelection.Choose(reduced, "shop", []).ListQuery());
    }

    [Fact]
    public void An_unknown_service_is_refused_with_the_choices() => Assert.StartsWith(
        "--only: the file has no service 'wbe': choose from ",
        Assert.Throws<CommandException>(() => ServiceSelection.Choose(file, "shop", ["wbe"])).Message, StringComparison.Ordinal);
}
