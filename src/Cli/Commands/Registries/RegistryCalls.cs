using Orchestrator.Cli.Client.Registries;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Registries;

/// <summary>Helpers for the commands that use registries.</summary>
internal static class RegistryCalls
{
    internal static RegistryLogins Logins(this Invocation call) => new(call.Config);

    /// <summary>The user's saved credentials for the image's registry. A user of the dashboard does not get them.</summary>
    internal static Task<RegistryAuth> CredentialsAsync(this Invocation call, string image, CancellationToken stop) =>
        call.Client.ActingToken is null ? call.Logins().FindAsync(Name(image).Domain, stop) : Task.FromResult(RegistryAuth.Anonymous);

    internal static ImageReference Name(string image) =>
        ImageReference.TryParse(image, out var name, out var problem) ? name! : throw new CommandException(problem!);
}
