using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Problems;
using Orchestrator.Tests.Advice;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;

namespace Orchestrator.Tests.Simulation.Advice;

/// <summary>Each case provokes a problem, and types the command that <c>orch problems</c> gives for it.</summary>
public sealed class AdviceTests
{
    private static readonly Dictionary<string, AdviceCase> Cases = new[]
    {
        NodeCases.All, TaskCases.OnNodes, TaskCases.WithoutNodes, ServiceCases.OfUpdates, ServiceCases.OfJobs, ServiceCases.OfLosses,
        RouteCases.All, VolumeCases.OfLostNodes, VolumeCases.OfMoves, VolumeCases.OfReports, VolumeCases.OfFailovers,
        RecordCases.All, DataCases.All, PreviewCases.All, WatchCases.All,
    }.SelectMany(cases => cases).ToDictionary(one => one.Name);

    /// <summary>The codes with a command that neither the simulation nor a lab of <see cref="LabAdvice"/> provokes.</summary>
    private static readonly Dictionary<string, string> WithoutCase = new()
    {
        [nameof(TooManyProblems)] = "it is an alert, and is never listed",
        [nameof(SharedFolderLacksProgram)] = "its command installs a package over ssh",
        [nameof(FilesNotRolledBack)] = "its change is refused without consent, and a loss with consent is never listed",
        [nameof(BackupIncomplete)] = "its change is refused without consent, and a loss with consent is never listed",
        [nameof(TasksRegrouped)] = "its change is refused without consent, and a loss with consent is never listed",
    };

    public static TheoryData<string> Names => [.. Cases.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task The_advice_works_when_it_is_typed(string name)
    {
        await using var lab = await AdviceLab.StartAsync();
        var (step, provoke) = Cases[name];
        await provoke(lab);
        await lab.Reader.FollowAsync(step);
        if (step.Shows is not null)
            return;

        // A change hides some problems until their delay has passed again.
        await lab.PassAsync(120);
        await lab.Reader.AssertAbsentAsync(step);
    }

    [Fact]
    public void Every_code_with_a_command_has_a_case_or_a_reason()
    {
        var typed = Cases.Values.Select(one => one.Step.Type.Code).Concat(LabAdvice.All).ToList();
        var advising = All.Where(HasCommand).Where(type => !NeedsConsent(type)).Select(type => type.Code).ToList();
        Assert.Equal("", string.Join(' ', advising.Except(typed).Except(WithoutCase.Keys)));
        Assert.Equal("", string.Join(' ', WithoutCase.Keys.Except(advising.Except(typed))));
    }

    [Fact]
    public async Task A_restart_of_a_service_without_replicas_succeeds_and_names_the_command_that_starts_it()
    {
        await using var lab = await AdviceLab.StartAsync();
        await lab.DeployWebAsync("deploy: {replicas: 0}");
        var restart = await lab.TryAsync(["service", "restart", "app_web"]);
        Assert.Equal(0, restart.ExitCode);
        await lab.RunAsync(restart.Error.Split(": orch ")[1].Trim());
        Assert.Single(lab.State.Tasks.Scan(), task => task.Status.State == TaskState.Running);
    }

    [Fact]
    public async Task The_name_of_a_standby_copy_promotes_no_other_data_while_the_primary_works()
    {
        await using var lab = await AdviceLab.StartAsync();
        await VolumeCases.DeployAsync(lab, "copies: 1");
        await lab.RunAsync("volume move app_data host3");
        await lab.PassAsync(10);
        var refusal = await lab.TryAsync(["volume", "promote", "app_data", "--from", "host2:app_data@replica"]);
        Assert.Contains("its node is up, and has newer data", refusal.Error, StringComparison.Ordinal);
        Assert.Null(lab.State.Volumes["app_data"].Reset);
    }

    [Theory]
    [InlineData("cloudflare", "AUTH_TOKEN", "^$")]
    [InlineData("digitalocean", "OTHER", "^WARNING: the DNS provider digitalocean is untested with this login")]
    [InlineData("route53", "PRIVATE_ZONE", "^WARNING: the DNS provider route53 is untested with this login")]
    public async Task A_login_that_only_lexicon_can_use_is_called_untested(string provider, string option, string warning)
    {
        await using var lab = await AdviceLab.StartAsync();
        await lab.CreateSecretAsync("login", $"LEXICON_{provider.ToUpperInvariant()}_{option}=true");
        var set = await lab.TryAsync(
            ["swarm", "update", "--acme-directory", "https://localhost:1", "--acme-dns", provider, "--acme-dns-env", "login"]);
        Assert.Equal(0, set.ExitCode);
        Assert.Matches(warning, set.Error);
        Assert.Equal("", (await lab.TryAsync(["swarm", "update", "--task-history-limit", "3"])).Error);
    }

    [Fact]
    public void A_deployer_reads_that_memory_is_short_but_not_who_uses_it()
    {
        var condition = new NodeCondition { Type = ConditionTypes.MemoryPressure, Message = "the largest user was bank_db.1" };
        var problem = Confidential.Redact(Manager.Problems.NodeProblems.From(new("node", "id", "host2"), condition)).Rendered();
        Assert.StartsWith("the node is nearly out of memory", problem.Message, StringComparison.Ordinal);
        Assert.Equal(problem.Message, Confidential.Redact(condition).Message);
        Assert.DoesNotContain("bank", problem.Message, StringComparison.Ordinal);
    }

    /// <summary>A past problem without a command of its own gets the one that acknowledges it.</summary>
    private static bool HasCommand(ProblemType type) =>
        type.Command.Length > 0 || type.IsPast || $"{type.Message} {type.Advice}".Contains("\"orch ", StringComparison.Ordinal);
}
