using System.Text;
using Orchestrator.Cli.Commands.Stacks;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;

namespace Orchestrator.Tests.Unit.Cli.Commands;

/// <summary>The client's reading and showing of a stack's stored variables.</summary>
public sealed class StackVariableTests : IDisposable
{
    private const string Stored = """{"Stack":"shop","Env":["DB_PASSWORD=hunter2","HOST=shop.example"]}""";

    private readonly string file = Path.GetTempFileName();

    public void Dispose() => File.Delete(file);

    [Fact]
    public async Task A_file_of_variables_has_the_syntax_of_dot_env()
    {
        await using var engine = (await FakeEngine.StartAsync()).On("POST /orch/stacks/shop/env", "", 204);
        await WriteAsync("export A='pa$word' # a comment\r\nB=\"two\nlines\"\nC = ${B}!\nA=again\n");
        Assert.Equal(0, (await engine.RunAsync("stack", "env", "set", "--env-file", file, "shop")).Code);
        Assert.Equal(
            ["A=again", "B=two\nlines", "C=two\nlines!"], ModelJson.Read<StackEnvChange>(Encoding.UTF8.GetBytes(engine.Calls[^1].Body)).Set);
    }

    [Theory]
    [InlineData("A='a'\nB='b\n")]
    [InlineData("A=a\nB=b${x\n")]
    [InlineData("A=${UNSET:?}\n")]
    public async Task A_mistake_in_a_file_stores_nothing(string text)
    {
        await using var engine = (await FakeEngine.StartAsync()).On("POST /orch/stacks/shop/env", "", 204);
        await WriteAsync(text);
        Assert.Equal(1, (await engine.RunAsync("stack", "env", "set", "--env-file", file, "shop")).Code);
        Assert.DoesNotContain(engine.Calls, call => call.Call == "POST /orch/stacks/shop/env");
    }

    [Theory]
    [InlineData("KEY=\"hunter2\n")]
    [InlineData("KEY=-----BEGIN\nhunter2\n")]
    [InlineData("KEY=-----BEGIN\nhunter2+/==\n")]
    [InlineData("=hunter2\n")]
    [InlineData("KEY hunter2\n")]
    [InlineData("KEY=${hunter2\n")]
    [InlineData("KEY='a'hunter2 b\n")]
    public async Task No_error_about_a_file_repeats_what_may_be_a_value(string text)
    {
        await WriteAsync(text);
        var ran = await Run.OrchAsync(["-H", "unix://" + file, "stack", "env", "set", "--env-file", file, "shop"]);
        Assert.Equal(1, ran.Code);
        Assert.DoesNotContain("hunter2", ran.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("DB_PASSWORD=hunter2", "********")]
    [InlineData("URL=postgres://app:hun@ter2@db/app", "postgres://app:********@db/app")]
    [InlineData("X=0123456789abcdef0123456789abcdef", "********")]
    [InlineData("HOST=shop.example", "shop.example")]
    [InlineData("TOKEN=", "")]
    public void A_value_is_masked_if_it_looks_like_a_password(string variable, string shown) =>
        Assert.Equal(shown, SecretValues.Mask(variable));

    [Fact]
    public async Task A_terminal_gets_passwords_only_on_request_and_a_script_always()
    {
        await using var engine = (await FakeEngine.StartAsync()).On("GET /orch/stacks/shop/env", Stored);
        Assert.Matches(@"DB_PASSWORD +\*{8}\s+HOST +shop.example", (await engine.RunOnTerminalAsync(80, "stack", "env", "ls", "shop")).Out);
        Assert.Matches("hunter2", (await engine.RunOnTerminalAsync(80, "stack", "env", "ls", "--show-secrets", "shop")).Out);
        Assert.Matches("hunter2", (await engine.RunAsync("stack", "env", "ls", "shop")).Out);
    }

    [Fact]
    public async Task Stack_config_reads_the_stored_variables()
    {
        await using var engine = (await FakeEngine.StartAsync()).On("GET /orch/stacks/shop/env", Stored);
        await WriteAsync("services: {web: {image: 'web:1', hostname: '${HOST:?}'}}");
        Assert.Matches("hostname: shop.example", (await engine.RunAsync("stack", "config", "-c", file, "shop")).Out);
        Assert.EndsWith("orch stack config STACK\n", (await engine.RunAsync("stack", "config", "-c", file)).Error, StringComparison.Ordinal);
    }

    private Task WriteAsync(string text) => File.WriteAllTextAsync(file, text, TestContext.Current.CancellationToken);
}
