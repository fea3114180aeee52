using Orchestrator.Manager.State.Masking;

namespace Orchestrator.Tests.Simulation.Defaults;

/// <summary>The variables that a checkout or a shell has or lacks.</summary>
public sealed class VariableTests : CheckoutScene
{
    [Theory]
    [InlineData("{MODE: '${MODE}'}")]
    [InlineData("{MODE: '${MODE:-insecure}'}")]
    [InlineData("[MODE]")]
    public async Task A_variable_that_has_lost_its_value_refuses_a_script_until_it_is_set_to_nothing(string environment)
    {
        Write("compose.yml", $"services: {{web: {{{Idle}, environment: {environment}}}}}");
        Write(".env", "MODE=strict");
        await DeployAsync();
        Delete(".env");

        Assert.Equal("VariableUnset", await ListCodesAsync());
        Write(".env", "MODE=");
        await DeployAsync();
        Assert.DoesNotContain("MODE=strict", EnvironmentOf("web"));
    }

    [Theory]
    [InlineData("cache/.env")]
    [InlineData(".env")]
    public async Task An_included_files_variable_is_hidden_and_missed_but_may_move_to_another_source(string next)
    {
        Write("compose.yml", "include: [cache/compose.yml]");
        Write("cache/compose.yml", "services: {cache: {image: localhost:1/app, command: [idle, '${PW:-dev}']}}");
        Write("cache/.env", "PW=correct-horse");
        Assert.DoesNotContain("correct-horse", (await DeployAsync("--dry-run")).Output, StringComparison.Ordinal);
        await DeployAsync();
        await DeployAsync();
        Assert.Contains(Cluster.Leader.State.StackHistories["app"].Inputs!.LocalFields!, field => field.Spans is [{ Name: "PW" }]);
        Delete("cache/.env");

        Assert.Equal("VariableUnset", await ListCodesAsync());
        Write(next, "PW=correct-horse");
        await DeployAsync();
    }

    [Theory]
    [InlineData("URL", 1)]
    [InlineData("OTHER", 0)]
    public async Task A_variable_that_only_the_env_file_reads_is_missed_if_a_service_depends_on_it(string used, int code)
    {
        Write("compose.yml", $"services: {{web: {{{Idle}, environment: [{used}]}}}}");
        Write(".env", "URL=postgres://${DB_HOST:-localhost}/app\nOTHER=1");
        Variables["DB_HOST"] = "db.example";
        await DeployAsync();
        Variables.Clear();

        Assert.Equal(code, (await TryAsync()).ExitCode);
    }

    [Fact]
    public async Task An_unset_secret_is_asked_about_once_for_all_users()
    {
        Write("compose.yml", $"services: {{web: {{{Idle}, environment: {{P: '${{DB_PASSWORD}}'}}}}}}");
        Assert.Equal("VariableUnset", await ListCodesAsync());
        Assert.Equal(1, (await TryAsync(typed: "n")).ExitCode);
        await DeployAsync(typed: "y");

        await DeployAsync(typed: "");
        await DeployAsync();
    }

    [Fact]
    public async Task An_answer_ends_when_the_variable_gets_a_value()
    {
        Write("compose.yml", $"services: {{web: {{{Idle}, environment: {{P: '${{DB_PASSWORD}}'}}}}}}");
        await DeployAsync("--accept VariableUnset");
        Write(".env", "DB_PASSWORD=correct-horse");
        await DeployAsync();
        Delete(".env");

        Assert.Equal("VariableUnset", await ListCodesAsync());
    }

    [Theory]
    [InlineData("web: {IDLE, environment: {A: '${TZ}', B: '${TOKEN_URL}', C: '${API_KEY:-none}'}}")]
    [InlineData("web: {IDLE}, debug: {IDLE, profiles: [debug], environment: {A: '${DEBUG_TOKEN}'}}")]
    public async Task Other_unset_variables_raise_no_question(string services)
    {
        Write("compose.yml", $"services: {{{services.Replace("IDLE", Idle, StringComparison.Ordinal)}}}");
        await DeployAsync(typed: "");
    }

    [Theory]
    [InlineData("--only web")]
    [InlineData("--only web --accept VariableUnset --accept FileMissing")]
    public async Task A_deploy_of_one_service_neither_asks_nor_answers_for_another(string flags)
    {
        const string Database = $"{Idle}, environment: [P=$DB_PASSWORD], env_file: [{{path: db.env, required: false}}]";
        Write("compose.yml", $"services: {{web: {{{Idle}}}, db: {{{Database}}}}}");
        Write(".env", "DB_PASSWORD=correct-horse");
        Write("db.env", "TUNE=1");
        await DeployAsync();
        Delete(".env");
        Delete("db.env");

        await DeployAsync(flags);
        Assert.Equal("VariableUnset FileMissing", await ListCodesAsync("--only db"));
        Assert.Equal("VariableUnset FileMissing", await ListCodesAsync());
    }

    [Fact]
    public async Task A_variable_that_was_removed_from_the_cluster_is_not_lost()
    {
        Write("compose.yml", $"services: {{web: {{{Idle}, environment: {{A: '${{LEVEL:-info}}'}}}}}}");
        (await RunAsync("stack env set app LEVEL=debug")).Succeeded();
        await DeployAsync();
        (await RunAsync("stack env rm app LEVEL")).Succeeded();

        await DeployAsync();
        Assert.Equal(["A=info"], EnvironmentOf("web"));
    }

    [Fact]
    public async Task An_optional_env_file_is_missed_only_if_the_last_deploy_had_it()
    {
        Write("compose.yml", $"services: {{web: {{{Idle}, env_file: [{{path: app.env, required: false}}]}}}}");
        await DeployAsync();
        Write("app.env", "A=1");
        await DeployAsync();
        Delete("app.env");

        Assert.Equal("FileMissing", await ListCodesAsync());
    }

    [Fact]
    public async Task Only_a_person_is_asked_before_the_shell_replaces_a_stored_value()
    {
        Write("compose.yml", $"services: {{web: {{{Idle}, environment: [URL]}}}}");
        (await RunAsync("stack env set app URL=production")).Succeeded();
        Variables["URL"] = "production";
        await DeployAsync(typed: "");
        Variables["URL"] = "laptop";

        Assert.Equal(1, (await TryAsync(typed: "n")).ExitCode);
        Assert.Equal(["URL=production"], EnvironmentOf("web"));
        await DeployAsync();
        Assert.Equal(["URL=laptop"], EnvironmentOf("web"));
    }

    [Theory]
    [InlineData("", "LEVEL=debug")]
    [InlineData("DB_PASSWORD=of-the-laptop", "DB_PASSWORD=correct-horse LEVEL=debug")]
    public async Task An_env_file_passes_the_variable_of_a_secret_only_if_it_has_a_line_for_it(string lines, string expected)
    {
        Write("compose.yml", $"services: {{web: {{{Idle}, env_file: .env}}}}\nsecrets: {{db: {{environment: DB_PASSWORD}}}}");
        Write(".env", lines);
        (await RunAsync("stack env set app DB_PASSWORD=correct-horse LEVEL=debug")).Succeeded();
        await DeployAsync();
        Assert.Equal(expected, string.Join(' ', EnvironmentOf("web")));

        Delete(".env");
        Assert.Equal(lines.Length > 0, (await TryAsync()).Error.Contains("--accept VariableUnset", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_value_from_an_env_file_is_hidden_in_plans_in_the_history_and_from_viewers()
    {
        Write("compose.yml", "services: {web: {image: 'localhost:1/app:${TAG}', command: [--requirepass, '${PW}', '${LEVEL}']}}");
        Write(".env", "PW=correct-horse\nLEVEL=48151623\nTAG=release-1a");
        await DeployAsync();
        Write(".env", "PW=battery-staple\nLEVEL=warning\nTAG=release-2b");

        ShellResult[] shown = [await DeployAsync("--dry-run"), await DeployAsync(), await RunAsync("stack history app --format json")];
        Assert.All(shown, result => Assert.DoesNotMatch("correct-horse|battery-staple", result.Output + result.Error));
        Assert.Contains("release-2b", shown[0].Output, StringComparison.Ordinal);
        Assert.Equal(
            "${PW} ${PW} ${LEVEL} warning release-2b",
            ClusterMasks.For(Cluster.Leader.State).OfUser(null).Hide("correct-horse battery-staple 48151623 warning release-2b"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_value_that_a_command_splits_into_words_is_hidden_without_its_flags(bool isStored)
    {
        const string Flags = "FLAGS=--requirepass correct-horse --masterauth=battery-staple --loglevel warning";
        Write("compose.yml", "services: {web: {image: localhost:1/app, command: 'idle ${FLAGS}'}}");
        Write(isStored ? "stored.env" : ".env", Flags);
        if (isStored)
            (await RunAsync("stack env set --env-file stored.env app")).Succeeded();
        await DeployAsync();

        var mask = ClusterMasks.For(Cluster.Leader.State).OfUser(null);
        Assert.Equal(
            "idle --requirepass ${FLAGS} --masterauth=${FLAGS} --loglevel warning",
            string.Join(' ', Find("web")!.Spec.TaskTemplate.ContainerSpec!.Args.Select(word => mask.Hide(word))));
    }
}
