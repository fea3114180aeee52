using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Compatibility;
using Orchestrator.Shared.Validation;

namespace Orchestrator.Cli.Commands.Services;

/// <summary>Refuses <c>allow</c> before it is sent to a cluster that is not upgraded yet. An older manager would ignore it.</summary>
internal static class AccessSupport
{
    internal static async Task RequireAsync(Invocation call, IEnumerable<ServiceSpec> specs, CancellationToken stop)
    {
        if (!specs.Any(AccessValidation.StatesRules))
            return;
        if (ClusterCapabilities.AccessRules.Check(await call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop)) is [var problem, ..])
            throw new CommandException(problem.Message);
    }
}
