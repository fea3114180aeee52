using System.Text;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands.Oidc;

public sealed class OidcFlagsTests
{
    private const string Configured = """
        {"ID":"s","Spec":{"Proxy":{"Dashboard":"orch.example"},"Oidc":{"Issuer":"https://id.example","Client":"orch","Secret":"sso"}}}
        """;

    [Theory]
    [InlineData("--oidc-issuer https://id.example/", "https://id.example/ orch sso")]
    [InlineData("--oidc-client public", "https://id.example public ")]
    [InlineData("--oidc-issuer https://other.example --oidc-client orch", "https://other.example orch ")]
    [InlineData("--oidc-secret none", "https://id.example orch ")]
    [InlineData("--oidc-issuer none", "  ")]
    public async Task The_secret_stays_only_with_its_client_and_its_provider(string flags, string expected)
    {
        var sent = "";
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /swarm", Configured).On("POST /swarm/update", (_, body) => Task.FromResult(sent = body));

        Assert.Equal(0, (await engine.RunAsync(["swarm", "update", .. flags.Split(' ')])).Code);

        var config = ModelJson.Read<SwarmSpec>(Encoding.UTF8.GetBytes(sent)).Oidc!;
        Assert.Equal(expected, $"{config.Issuer} {config.Client} {config.Secret}");
    }

    [Fact]
    public async Task A_manager_that_ignores_the_provider_fails_the_command()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /swarm", """{"ID":"s"}""").On("POST /swarm/update", "");
        Assert.Equal(1, (await engine.RunAsync("swarm", "update", "--oidc-issuer", "https://id.example", "--oidc-client", "orch")).Code);
    }
}
