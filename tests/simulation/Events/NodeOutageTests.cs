using Orchestrator.Shared.Model;
using Orchestrator.Tests.Simulation.Advice;
using static Orchestrator.Shared.Model.Problems.ProblemTypes;
using static Orchestrator.Tests.Simulation.Advice.AdviceLab;

namespace Orchestrator.Tests.Simulation.Events;

/// <summary>A node is lost with a database that has a standby, and with the shared folder of the service <c>web</c>.</summary>
public sealed class NodeOutageTests
{
    [Theory]
    [InlineData("data: shared", false)]
    [InlineData("data: shared, copies: 1", true)]
    public async Task It_is_one_problem_which_calls_a_service_recovered_only_if_its_data_is_back(string settings, bool isRecovered)
    {
        await using var lab = await StartAsync();
        await lab.DeployAsync(
            $"{VolumeCases.Database}, web: {{{Sleeper}, deploy: {{replicas: 3}}, volumes: ['uploads:/app/uploads']}}",
            $"volumes: {{data: {{x-orch: {{copies: 1}}}}, uploads: {{x-orch: {{{settings}}}}}}}");
        var (lost, instant) = (lab.Primary, lab.Now);
        await lab.RunAsync($"volume move app_uploads {lost.Id}");
        foreach (var container in lost.Containers.Values.Where(container => container.IsRunning))
            container.Write(container.Service == "db" ? "data/row" : "uploads/photo", "precious");
        lost.Events++;
        await lab.PassAsync(10);

        lab.Report(status => status.ActiveEpoch > 1 ? status with { DataFrom = instant } : status);
        lost.PowerOff();
        await lab.PassAsync(400);
        foreach (var client in lab.Cluster.Hosts.Skip(1).Where(host => host.IsOn && !isRecovered))
            lab.Raise(client.Id.Value, ConditionTypes.SharedFolderFailing, "app_uploads");

        var problems = lab.Cluster.Leader.Finder.Report().Problems;
        var shown = problems.Where(problem => problem is { CausedBy: null, NeedsPerson: true }).ToList();
        Assert.Equal([nameof(NodeDown)], shown.Select(problem => problem.Code));
        Assert.Equal(isRecovered, shown[0].Argument("recovered") is not null);
        Assert.Equal(isRecovered ? null : "app_web", problems.Single(problem => problem.Type == NodeFailedOver).Argument("waiting"));
        Assert.DoesNotContain(problems, problem => problem.Code == ConditionTypes.SharedFolderFailing);
    }
}
