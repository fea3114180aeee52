using Orchestrator.Cli.Commands.Images;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Cli.Output;
using Orchestrator.Shared.Masking;
using Orchestrator.Shared.Model.Engine;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>
/// Builds the images of services with <c>build</c>, once for all services with the same settings. Uses an existing image instead if the
/// file names it and it does not come from a build on this host.
/// </summary>
internal sealed class StackBuilds(Invocation call, ComposeFile file, string stack, TerminalWriter output, BuildChoice choice)
{
    /// <summary>A build's output ends up in the logs of CI, and in the record of a watched branch.</summary>
    private ValueMask Mask => field ??=
        new(MaskedValuePlan.Choose(file.StoredValues, new(() => string.Join('\0', file.Services.Select(ImageOf)))));

    /// <returns>The results by the image's name. Null: the daemon reported none.</returns>
    internal async Task<Dictionary<string, BuiltImage?>> RunAsync(IEnumerable<ComposeService> chosen, CancellationToken stop)
    {
        var built = new Dictionary<string, BuiltImage?>(StringComparer.Ordinal);
        var left = Order(chosen);
        while (left is [var service, ..])
        {
            left.RemoveAt(0);
            var (inputs, blockers) = StackBuildInputs.Find(call, file, stack, service.Name, service.Build!);
            var here = IsAlwaysBuilt(service) ? null : await call.FindLocalAsync(ImageOf(service), stop);
            if (!IsAlwaysBuilt(service) && await UsesExistingAsync(service, here, blockers, stop))
                continue;
            if (blockers.Count > 0)
                throw new CommandException(string.Join('\n', blockers));
            var others = left.FindAll(other => SharesBuild(service, other));
            left.RemoveAll(others.Contains);
            var result = await BuildAsync([service, .. others], inputs, here, stop);
            foreach (var image in others.Prepend(service).Select(ImageOf))
                built[image] = result;
        }

        await call.WarnAsync(file.Withheld?.Describe(stack) ?? []);
        return built;
    }

    /// <summary>Keeps the order of the file, but puts the services whose images a build needs before it, chosen or not.</summary>
    private List<ComposeService> Order(IEnumerable<ComposeService> chosen)
    {
        var left = file.Services.Where(service => service.Build is not null).ToDictionary(service => service.Name, StringComparer.Ordinal);
        var (ordered, chain) = (new List<ComposeService>(), new Stack<string>());
        foreach (var first in chosen.Select(service => service.Name).Where(left.ContainsKey))
        {
            chain.Push(first);
            while (chain.TryPeek(out var name))
            {
                var service = left[name];
                if (service.Build!.ListBaseServices().FirstOrDefault(left.ContainsKey) is not { } needed)
                {
                    ordered.Add(service);
                    left.Remove(chain.Pop());
                    continue;
                }

                if (chain.Contains(needed))
                    throw new CommandException($"{service.Build.At}: the builds of {name} and {needed} need each other's images");
                chain.Push(needed);
            }
        }

        return ordered;
    }

    internal static bool IsAlwaysBuilt(ComposeService service) => service.Image is null || service.Pull == PullPolicy.Build;

    private string ImageOf(ComposeService service) => StackConversion.ImageOf(service, stack);

    private List<string> ListFlags(List<ComposeService> services)
    {
        if (file.ExpireAfter is not null)
            return [BuildExtras.ForDeploy, BuildExtras.DisposableTags, BuildExtras.ForPreview];
        var hasNamedTag = services.Exists(one => one.Image is not null || one.Build!.Tags.Count > 0);
        return hasNamedTag ? [BuildExtras.ForDeploy] : [BuildExtras.ForDeploy, BuildExtras.DisposableTags];
    }

    private bool SharesBuild(ComposeService service, ComposeService other) =>
        (IsAlwaysBuilt(other) || other.Image == service.Image) && service.Build!.MakesSameImage(other.Build!);

    private async Task<bool> UsesExistingAsync(
        ComposeService service, ImageInspect? here, IReadOnlyList<BuildBlocker> blockers, CancellationToken stop)
    {
        var image = ImageOf(service);
        var exists = blockers.Count > 0 ? await choice.ExistsAsync(service, here, stop) : !await choice.IsBuiltAsync(service, here, stop);
        if (exists)
        {
            await output.WriteLineAsync(
                $"Using the existing image {image} for service {service.Name}; to build it at every deploy, set pull_policy: build");
        }
        else if (blockers.Count > 0)
        {
            throw new CommandException(
                $"the image {image} of service {service.Name} was not found on this host or in a registry, and it cannot be built:\n"
                + string.Join('\n', blockers));
        }

        return exists;
    }

    /// <param name="here">The image of the first service that this host has.</param>
    private async Task<BuiltImage?> BuildAsync(
        List<ComposeService> services, BuildInputs inputs, ImageInspect? here, CancellationToken stop)
    {
        var build = services[0].Build!;
        var tags = services.SelectMany(service => service.Build!.Tags.Prepend(ImageOf(service))).Distinct(StringComparer.Ordinal);
        await using var status = call.Shell.Redraws ? new BuildStatusLine(output.Raw, call.Shell.Screen!, ImageOf(services[0])) : null;
        status?.Begin();
        foreach (var service in status is null ? services : [])
            await output.WriteLineAsync($"Building {ImageOf(service)} for service {service.Name}");
        try
        {
            await using var masked = new MaskedWriter(status ?? output.Raw, Mask);
            var result = await BuildCommand.RunAsync(call, build with { Tags = [.. tags] }, ListFlags(services), inputs, new(masked), stop);
            status?.Succeed();
            return result;
        }
        catch (CommandException e)
        {
            status?.Fail();
            var hint = status is null ? "" : "\nTo see the full build output, rerun the command with | cat";
            var instead = here is null ? "" : "\nTo deploy the existing image on this host, set pull_policy: missing";
            var reason = Mask.HideInMessage(e.Message);
            throw new CommandException($"{build.At}: the build of service {services[0].Name} failed: {reason}{hint}{instead}");
        }
    }
}
