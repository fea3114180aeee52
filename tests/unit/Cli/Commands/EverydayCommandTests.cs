using System.Net;
using System.Net.Sockets;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>The client's side of stored variables, one-off commands and forwarded ports.</summary>
public sealed class EverydayCommandTests : IDisposable
{
    private readonly DirectoryInfo folder = Directory.CreateTempSubdirectory("orch-env-");

    public void Dispose() => folder.Delete(recursive: true);

    [Theory]
    [InlineData(true, "\"A=shell\",\"B=cluster\",\"C=file-cluster\",\"D=cluster\"")]
    [InlineData(false, "\"A=shell\",\"B=file\",\"C=file-file\"")]
    public async Task The_shell_comes_before_the_cluster_and_that_before_the_env_file(bool keepsVariables, string expected)
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /services", "[]").On("PUT /orch/stacks/shop", "{}");
        if (keepsVariables)
            engine.On("GET /orch/stacks/shop/env", """{"Env":["A=cluster","B=cluster","D=cluster","STACK=other"]}""");
        await WriteAsync(".env", "STACK=shop\nA=file\nB=file\nC=file-${B}\n");
        await WriteAsync(
            "stack.yml", "name: ${STACK}\nservices:\n  my.api:\n    image: web\n    environment: [A, 'B=${B:?}', 'C=$C', D]\n");

        var result = await Run.OrchAsync(
            ["-H", $"unix://{engine.Socket}", "stack", "deploy", "-d", "--resolve-image=never"], folder.FullName, "", ("A", "shell"));

        Assert.True(result.Code == 0, result.Error);
        Assert.Contains(
            expected, engine.Calls.Single(call => call.Call.StartsWith("PUT ", StringComparison.Ordinal)).Body, StringComparison.Ordinal);
        Assert.Single(engine.Calls, call => call.Call.EndsWith("/env", StringComparison.Ordinal));
        Assert.Equal(keepsVariables, result.Error.Contains("The shell's value of A overrides", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_deploy_does_not_go_on_without_variables_that_it_could_not_read()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/stacks/shop/env", """{"message":"no leader"}""", 503);
        await WriteAsync("stack.yml", "services:\n  web:\n    image: web:${TAG:-latest}\n");

        var result = await Run.OrchAsync(["-H", $"unix://{engine.Socket}", "stack", "deploy", "shop"], folder.FullName);

        Assert.Equal((1, "GET /orch/stacks/shop/env"), (result.Code, engine.Calls[^1].Call));
    }

    [Theory]
    [InlineData("stack env set shop A=1 MISSING", "this shell does not export MISSING")]
    [InlineData("service run -it web", "--interactive needs a command")]
    [InlineData("service run -d web -- sh", "--detach applies to job runs")]
    [InlineData("forward db", "invalid argument 'db'")]
    [InlineData("forward 70000:db:1 db:0", "invalid argument 'db:0'")]
    [InlineData("forward db:80 web:80", "local port 80 is specified twice")]
    public async Task Wrong_arguments_are_refused_before_any_call(string line, string expected)
    {
        await using var engine = await FakeEngine.StartAsync();
        var result = await engine.RunAsync(line.Split(' '));
        Assert.Contains(expected, result.Error, StringComparison.Ordinal);
        Assert.Equal((1, 0), (result.Code, engine.Calls.Count));
    }

    [Fact]
    public async Task A_local_port_that_is_taken_is_named_with_the_remedy()
    {
        await using var engine = await FakeEngine.StartAsync();
        engine.On("POST /orch/services/db/forward", "", 204);
        using var taken = new TcpListener(IPAddress.Loopback, 0);
        taken.Start();

        var result = await engine.RunAsync("forward", $"{((IPEndPoint)taken.LocalEndpoint).Port}:db:5432");

        Assert.Equal(1, result.Code);
        Assert.Contains("orch forward 0:db:5432", result.Error, StringComparison.Ordinal);
    }

    private Task WriteAsync(string name, string text) =>
        File.WriteAllTextAsync(Path.Combine(folder.FullName, name), text, TestContext.Current.CancellationToken);
}
