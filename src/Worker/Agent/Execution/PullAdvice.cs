using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images;

namespace Orchestrator.Worker.Agent.Execution;

/// <summary>Says what helps against the cause of a task's failed pull.</summary>
internal static class PullAdvice
{
    /// <summary>The end of the task's error. It is empty if only another attempt or the registry's own words help.</summary>
    internal static string For(string image, string service, PullFailure failure)
    {
        if (!ImageReference.TryParse(image, out var name, out _))
            return "";
        var login = $"run {RegistryNames.LoginCommand(name!.Domain)} and: orch service update --with-registry-auth {service}";

        // An image that was built in the cluster is in no registry. If every node has removed it, the service needs another one.
        var build = name is { Tag: { } tag, Digest: not null }
            ? $"; if no registry has it, build it again and run: orch service update --image {name.WithTag(tag).Familiar} {service}"
            : "";
        return failure switch
        {
            { IsRateLimit: true, HasLogin: true } => "; wait until the registry's limit allows more pulls",
            { IsRateLimit: true } => $"; wait until the registry's limit allows more pulls, or for a higher limit {login}",
            { Fault: ImageFault.Denied, HasLogin: true } => $"; for a new login, {login}",

            // Docker Hub demands a login also for a name that it does not have.
            { Fault: ImageFault.Denied } => $"; for a login, {login}{(name.Domain == RegistryNames.Hub ? build : "")}",
            { Fault: ImageFault.NotFound } => build,
            _ => "",
        };
    }
}
