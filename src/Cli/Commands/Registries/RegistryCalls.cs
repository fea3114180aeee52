using Orchestrator.Cli.Client.Registries;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Registries;

/// <summary>Helpers for the commands that use registries.</summary>
internal static class RegistryCalls
{
    internal static RegistryLogins Logins(this Invocation call) => new(call.Config);

    /// <summary>The user's saved credentials for the image's registry.</summary>
    internal static Task<RegistryAuth> CredentialsAsync(this Invocation call, string image, CancellationToken stop) =>
        call.Logins().FindAsync(Name(image).Domain, stop);

    internal static ImageReference Name(string image) =>
        ImageReference.TryParse(image, out var name, out var problem) ? name! : throw new CommandException(problem!);
}
