using System.Text;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Model;

namespace Orchestrator.Tests.Unit.Cli.Compose;

public sealed class SpecLocatorTests
{
    private const string Text = """
        services:
          web:
            image: web:1
            networks: [edge]
            ports: ["8080:80"]
            deploy: {mode: global, placement: {constraints: [node.role==manager]}}
          web.admin:
            image: web:1
        networks:
          edge: {external: true, name: front}
        """;

    [Theory]
    [InlineData(
        "services.app_web.TaskTemplate.Networks", "network x not found", "stack.yml:4:5: services.web.networks: network x not found")]
    [InlineData("services.app_web", "network front not found", "stack.yml:4:16: services.web.networks: network front not found",
        "TaskTemplate.Networks", "front")]
    [InlineData("services.app_web", "port '8080' is already in use", "stack.yml:5:5: services.web.ports: port '8080' is already in use",
        "EndpointSpec.Ports")]
    [InlineData("services.app_web", "service mode change is not allowed",
        "stack.yml:6:14: services.web.deploy.mode: service mode change is not allowed", "Mode")]
    [InlineData("services.app_web", "port '8080' of an old manager", "stack.yml:2:3: services.web: port '8080' of an old manager")]
    [InlineData("services.app_web.EndpointSpec.Ports", "port '8080' is taken", "stack.yml:5:5: services.web.ports: port '8080' is taken")]
    [InlineData("services.app_web.TaskTemplate.Placement.Constraints", "'node.role==manager' fits no node",
        "stack.yml:6:54: services.web.deploy.placement.constraints: 'node.role==manager' fits no node", null, "node.role==manager")]
    [InlineData("services.app_web", "service app_web exists", "stack.yml:2:3: services.web: service app_web exists")]
    [InlineData("services.app_web.admin.Name", "too long", "stack.yml:7:3: services.web.admin: too long")]
    [InlineData("services.app_web.TaskTemplate.LogDriver", "not there", "stack.yml:2:3: services.web: not there")]
    [InlineData("networks.app_default", "no range is free", "networks.app_default: no range is free")]
    [InlineData("", "orch 0.2 is needed", "orch 0.2 is needed")]
    public void A_managers_refusal_gets_its_location_in_the_file(
        string where, string message, string expected, string? member = null, string? item = null)
    {
        var file = ComposeReader.Read(
            new ComposeInputs { Files = [new ComposeText("stack.yml", Encoding.UTF8.GetBytes(Text), null)], Folder = "/stack" }).File!;
        Assert.Equal(expected, new SpecLocator(file, "app").Locate(new Problem(where, message) { Member = member, Item = item }).ToString());
    }
}
