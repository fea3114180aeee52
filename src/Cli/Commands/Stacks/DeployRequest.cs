using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>A stack that is ready for the manager. A refused request has changed nothing, so it can be sent again.</summary>
/// <param name="sendsCredentials">See <see cref="DeployOptions.SendsCredentials"/>.</param>
internal sealed class DeployRequest(Invocation call, Project project, StackSpec spec, bool sendsCredentials)
{
    private const string PortAdvice = "A port is published on every node, so only one service in the cluster can use it. Choose another "
        + "for this stack, as with \"${PORT:-8080}:80\", or give the service \"ports: !reset []\" in this stack's compose.orch.yml.";

    internal Project Project => project;

    internal StackSpec Spec => spec;

    internal required IReadOnlyList<(string Name, string? Value)> Query { get; init; }

    /// <summary>For a dry run: the questions that the deploy would ask, besides the manager's losses.</summary>
    internal required IReadOnlyList<Question> Questions { get; init; }

    /// <summary>The keys of the chosen services with <c>build</c>.</summary>
    internal required IReadOnlyList<string> Builds { get; init; }

    /// <summary>The path of the deploy, to which a front end adds its parameters.</summary>
    internal string Path => EngineClient.Query(StackFiles.PathOf(project.Stack), [.. Query, ("steps", "1"), ("plan", "1")]);

    internal string[] ListBuildWarnings() =>
        Builds.Count == 0 ? [] : [$"A dry run builds nothing: a deploy may also change the image of {string.Join(", ", Builds)}"];

    /// <summary>Returns the user's registry credentials for the stack's images. Returns null if the user has none.</summary>
    internal static async Task<RegistryHeader?> FindCredentialsAsync(
        Invocation call, StackSpec spec, bool areStored, CancellationToken stop)
    {
        var images = spec.Services.Select(service => service.TaskTemplate.ContainerSpec!.Image);
        if (!areStored)
            return await call.PullCredentialsAsync(images, stop);
        var all = new Dictionary<string, RegistryAuth>(StringComparer.Ordinal);
        foreach (var registry in images.Select(image => RegistryCalls.Name(image).Domain).Distinct(StringComparer.Ordinal))
            all[registry] = await call.Logins().FindAsync(registry, stop);
        return RegistryHeader.From(all);
    }

    /// <param name="path">Begins with <see cref="Path"/>. It is called after a credential helper has run, which may take long.</param>
    internal Task<StackReply> SendAsync(Func<string> path, CancellationToken stop) => SendAsync<StackReply>(HttpMethod.Put, path, stop);

    /// <summary>The manager checks the stack as for a deploy, and says what would change.</summary>
    /// <param name="consent">The deploy's parameters. A loss that a person would be asked about refuses no dry run.</param>
    internal async Task<StackDryRun> DryRunAsync((string Name, string? Value)[] consent, CancellationToken stop)
    {
        var path = EngineClient.Query($"{StackFiles.PathOf(project.Stack)}/preview", [.. Query, ("plan", "1"), .. consent]);
        return await SendAsync<StackDryRun>(HttpMethod.Post, () => path, stop);
    }

    /// <exception cref="EngineException">The manager has refused the stack. Each problem has its location in the file.</exception>
    internal async Task<T> WithLocationsAsync<T>(Task<T> response)
    {
        try
        {
            return await response;
        }
        catch (EngineException refused) when (refused.Problems.Count > 0)
        {
            var locations = new SpecLocator(project.File, project.Stack);
            var isPortTaken = refused.Status == 409 && refused.Problems.Any(problem => problem.Member == "EndpointSpec.Ports");
            Problem[] advice = isPortTaken ? [new("", PortAdvice)] : [];

            // The services lack a network that was refused, which is no problem of theirs.
            var causes = refused.Problems.Where(problem => !refused.Problems.Any(cause => cause.Where == $"networks.{problem.Item}"));
            throw new EngineException(refused.Status, refused.Message, [.. causes.Select(locations.Locate), .. advice]);
        }
    }

    private async Task<T> SendAsync<T>(HttpMethod method, Func<string> path, CancellationToken stop)
    {
        var credentials = await FindCredentialsAsync(call, spec, sendsCredentials, stop);
        return await call.Client.SendAsync<StackSpec, T>(method, path(), spec, stop, credentials);
    }
}
