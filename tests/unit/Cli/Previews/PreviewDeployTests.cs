using System.Diagnostics;
using System.Text;
using Microsoft.AspNetCore.Http;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Json;
using Orchestrator.Tests.Support;
using Orchestrator.Tests.Unit.Cli.Commands;

namespace Orchestrator.Tests.Unit.Cli.Previews;

public sealed class PreviewDeployTests : IAsyncLifetime
{
    private const string Url = "https://pr-17.shop.example";

    private readonly TemporaryDirectory folder = new();
    private FakeEngine engine = null!;
    private StackSpec? sent;
    private StackSpec deployed = new();
    private StackEnv stored = new();
    private string? url = Url;

    public async ValueTask InitializeAsync()
    {
        await File.WriteAllTextAsync(
            folder["compose.yml"], "name: shop\nservices: {web: {image: web, ports: ['80:80'], x-orch: {routes: [shop.example]}}}");
        engine = await FakeEngine.StartAsync();
        engine.On("GET /orch/stacks/pr-17", (http, _) => ReplyAsync(http, deployed))
            .On("GET /orch/stacks/pr-17/env", (http, _) => ReplyAsync(http, stored))
            .On("GET /services", "[]").On("GET /orch/routes", "[]")
            .On("PUT /orch/stacks/pr-17", (http, body) =>
            {
                sent = ModelJson.Read<StackSpec>(Encoding.UTF8.GetBytes(body));
                return ReplyAsync(http, new StackReply { PreviewUrl = url });
            });
    }

    public async ValueTask DisposeAsync()
    {
        await engine.DisposeAsync();
        folder.Dispose();
    }

    [Fact]
    public async Task A_quiet_deploy_prints_only_the_URL_and_names_its_changes_on_standard_error()
    {
        var ran = await DeployAsync("-q", "--expire", "7d", "pr-17");
        Assert.Equal((0, $"{Url}\n", TimeSpan.FromDays(7)), (ran.Code, ran.Out, sent?.ExpireAfter));
        Assert.Contains("Preview pr-17 has no published ports", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_deploy_without_the_flag_keeps_the_stored_lifetime_and_ends_with_the_URL()
    {
        stored = new() { ExpireAfter = TimeSpan.FromHours(3), ExpiresAt = DateTimeOffset.UnixEpoch };
        deployed = new() { Services = [new() { Name = "pr-17_db" }] };
        var ran = await DeployAsync("pr-17");
        Assert.EndsWith($"\n{Url}\n", ran.Out, StringComparison.Ordinal);
        Assert.Equal((TimeSpan.FromHours(3), "pr-17.shop.example"), (sent!.ExpireAfter, sent.Services[0].Orch!.Routes[0].Host));
    }

    [Fact]
    public async Task Only_the_flag_resumes_an_expiry_that_a_restore_has_suspended()
    {
        stored = new() { ExpireAfter = TimeSpan.FromHours(3) };
        deployed = new() { Services = [new() { Name = "pr-17_db" }] };
        await AssertRefusedAsync("no longer expires", "pr-17");
        Assert.Equal((0, TimeSpan.FromDays(1)), ((await DeployAsync("--expire", "1d", "pr-17")).Code, sent?.ExpireAfter));
    }

    [Fact]
    public async Task A_preview_without_a_URL_says_how_to_reach_it()
    {
        url = null;
        var ran = await DeployAsync("-q", "--expire", "7d", "pr-17");
        Assert.Equal((0, ""), (ran.Code, ran.Out));
        Assert.Contains("orch forward pr-17_SERVICE:PORT", ran.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stack_that_was_made_without_the_flag_cannot_get_it()
    {
        deployed = new() { Services = [new() { Name = "pr-17_web" }] };
        await AssertRefusedAsync("was created without --expire", "--expire", "7d", "pr-17");
    }

    [Fact]
    public async Task A_deployer_of_previews_who_forgets_the_flag_builds_nothing()
    {
        await File.WriteAllTextAsync(folder["compose.yml"], "services: {web: {image: shop_app, build: ., pull_policy: build}}");
        engine.On("GET /orch/whoami", """{"Name":"ci","Role":"deployer","Stacks":["pr-*"]}""");
        await AssertRefusedAsync("only as a preview, which expires: add --expire 7d", "pr-17");
    }

    [Theory]
    [InlineData("", false, "--expire", "7d")]
    [InlineData("git init -q", false, "--expire", "7d")]
    [InlineData("git init -q && git add .env", true, "--expire", "7d")]
    [InlineData("git init -q", true, "--expire", "7d", "--env-file", ".env")]
    [InlineData("echo >other.env", false, "--expire", "7d", "--env-file", "other.env")]
    [InlineData("", true)]
    public async Task A_preview_gets_a_dot_env_only_if_Git_tracks_it_or_a_flag_names_it(string setup, bool isRead, params string[] flags)
    {
        await WriteDotEnvAsync("environment: {A: '${LOGIN:-none}'}, env_file: [{path: .env, required: false}]");
        using var git = Process.Start("env", ["-C", folder.Path, "GIT_CONFIG_GLOBAL=/dev/null", "sh", "-ec", setup]);
        await git.WaitForExitAsync(TestContext.Current.CancellationToken);
        var ran = await DeployAsync([.. flags, "pr-17"]);
        Assert.Equal(isRead ? ["A=production", "LOGIN=production"] : ["A=none"], sent!.Services[0].TaskTemplate.ContainerSpec!.Env);
        Assert.Equal(!isRead, ran.Error.Contains("--env-file .env", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(false, "--expire", "7d")]
    [InlineData(true, "--expire", "7d", "--env-file", "api/.env")]
    [InlineData(true)]
    public async Task A_previews_build_gets_an_untracked_dot_env_only_if_a_flag_names_it(bool isSent, params string[] flags)
    {
        await WriteDotEnvAsync("pull_policy: build, build: {context: api, dockerfile_inline: FROM scratch}");
        Directory.CreateDirectory(folder["api"]);
        File.Move(folder[".env"], folder["api/.env"]);
        engine.On("POST /build", "");
        var ran = await DeployAsync([.. flags, "pr-17"]);
        var context = engine.Calls.Single(call => call.Call.StartsWith("POST /build", StringComparison.Ordinal)).Body;
        Assert.Equal(isSent, context.Contains("LOGIN=production", StringComparison.Ordinal));
        Assert.Equal(!isSent, ran.Error.Contains("--env-file api/.env", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_later_deploy_without_the_flag_passes_the_previews_stored_values_in_place_of_the_file()
    {
        await WriteDotEnvAsync("env_file: .env");
        stored = new() { ExpireAfter = TimeSpan.FromHours(3), ExpiresAt = DateTimeOffset.UnixEpoch, Env = ["OWN=1"] };
        deployed = new() { Services = [new() { Name = "pr-17_db" }] };
        await DeployAsync("pr-17");
        Assert.Equal(["OWN=1"], sent!.Services[0].TaskTemplate.ContainerSpec!.Env);
    }

    [Theory]
    [InlineData("environment: {A: '${LOGIN}'}", "LOGIN")]
    [InlineData("env_file: [{path: .env, required: false}]", "./.env")]
    public async Task A_later_deploy_that_lacks_the_flag_is_told_to_give_it_again(string keys, string supplied)
    {
        await WriteDotEnvAsync(keys);
        stored = new() { ExpireAfter = TimeSpan.FromHours(3), ExpiresAt = DateTimeOffset.UnixEpoch };
        stored = stored with { Inputs = new() { Supplied = [supplied] } };
        deployed = new() { Services = [new() { Name = "pr-17_db" }] };

        var ran = await DeployAsync("pr-17");

        Assert.Contains("--env-file at every deploy", ran.Error, StringComparison.Ordinal);
        Assert.DoesNotMatch("Set it in .env|Copy it here", ran.Error);
    }

    [Theory]
    [InlineData("env_file: .env", "orch stack env set")]
    [InlineData("volumes: ['./.env:/app/.env:ro']", "cannot mount ./.env")]
    public async Task A_preview_that_needs_an_untracked_dot_env_is_refused(string keys, string reason)
    {
        await WriteDotEnvAsync(keys);
        await AssertRefusedAsync(reason, "--expire", "7d", "pr-17");
    }

    [Theory]
    [InlineData("services: {web: {image: web, env_file: app.env}}")]
    [InlineData("services: {web: {image: web, volumes: ['./app.env:/app.env:ro']}}")]
    [InlineData("services: {web: {image: web, secrets: [own]}}\nsecrets: {own: {file: app.env}}")]
    public async Task A_link_does_not_bring_an_untracked_dot_env_into_a_preview(string compose)
    {
        await WriteDotEnvAsync("");
        await File.WriteAllTextAsync(folder["compose.yml"], compose, TestContext.Current.CancellationToken);
        File.CreateSymbolicLink(folder["app.env"], "other.env");
        File.CreateSymbolicLink(folder["other.env"], ".env");
        await AssertRefusedAsync("app.env", "--expire", "7d", "pr-17");
    }

    [Theory]
    [InlineData("needs the preview's own name", "--expire", "7d")]
    [InlineData("cannot name a preview", "--expire", "7d", "PR_17")]
    [InlineData("--expire: '0' is not a duration from 1s", "--expire", "0", "pr-17")]
    [InlineData("--expire: '400d' is not a duration from 1s to 365d", "--expire", "400d", "pr-17")]
    [InlineData("such as 12h or 7d", "--expire", "7", "pr-17")]
    public Task Wrong_arguments_are_refused(string reason, params string[] arguments) => AssertRefusedAsync(reason, arguments);

    private static async Task ReplyAsync<T>(HttpContext http, T value) => await http.Response.Body.WriteAsync(ModelJson.Write(value));

    private async Task WriteDotEnvAsync(string keys)
    {
        await File.WriteAllTextAsync(folder["compose.yml"], $"services: {{web: {{image: web, {keys}}}}}");
        await File.WriteAllTextAsync(folder[".env"], "LOGIN=production");
    }

    private async Task AssertRefusedAsync(string reason, params string[] arguments)
    {
        var ran = await DeployAsync(arguments);
        Assert.Contains(reason, ran.Error, StringComparison.Ordinal);
        Assert.NotEqual(0, ran.Code);
        Assert.All(engine.Calls, call => Assert.StartsWith("GET ", call.Call, StringComparison.Ordinal));
    }

    private Task<CliResult> DeployAsync(params string[] arguments) => Run.OrchAsync(
        ["-H", $"unix://{engine.Socket}", "stack", "deploy", "--detach", "--resolve-image", "never", .. arguments], folder.Path, "",
        [("PATH", Environment.GetEnvironmentVariable("PATH")!)]);
}
