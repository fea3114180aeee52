using Orchestrator.Cli.Client;
using Orchestrator.Cli.Commands.ProjectFiles;
using Orchestrator.Cli.Commands.Registries;
using Orchestrator.Cli.Compose;
using Orchestrator.Cli.Compose.Conversion;
using Orchestrator.Cli.Compose.Values;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Changes;
using Orchestrator.Shared.Volumes;

namespace Orchestrator.Cli.Commands.Stacks;

/// <summary>The flags of a deploy that decide about its tags.</summary>
/// <param name="Resolve"><c>always</c>, <c>changed</c> or <c>never</c>.</param>
internal sealed record TagOptions(string Resolve)
{
    /// <summary>Every tag moves to its present image.</summary>
    internal bool Pulls { get; init; }

    internal bool AsksRegistries => Resolve != "never";
}

/// <summary>Chooses the images of the services that a deploy does not build. It reads the deployed services at most once.</summary>
internal sealed class StackTags(Invocation call, ComposeFile file, string stack, TagOptions options, DeployQuestions questions)
{
    private readonly ImageChooser chooser = new(call, stack);
    private readonly Dictionary<string, ServiceImage> images = new(StringComparer.Ordinal);
    private readonly List<WantedImage> open = [];

    /// <summary>The new services whose file pins a tag for which the stack has no digest.</summary>
    private readonly List<WantedImage> withoutPin = [];

    private DeployedStack? deployed;

    /// <inheritdoc cref="ImageChooser.Volumes"/>
    internal IReadOnlyDictionary<string, IReadOnlyList<string>> Volumes => chooser.Volumes;

    /// <summary>Whether a service with <c>build</c>, whose <c>image</c> the manager lacks, gets that image without a build.</summary>
    /// <exception cref="CommandException">The registry has not said whether it has the image.</exception>
    internal async Task<bool> IsInRegistryAsync(ComposeService service, CancellationToken stop)
    {
        if (options.Resolve == "never" || service.Pull == PullPolicy.Never)
            return false;
        var wanted = await DescribeAsync(service, stop);
        if (StackTagPlan.RunsForeignImage(wanted))
            return true;
        var lookup = await chooser.LookUpAsync(wanted.Name, [wanted], stop);
        if (lookup.IsFound)
            return true;
        if (!StackTagPlan.IsBuilt(wanted, lookup))
        {
            throw new CommandException($"{wanted.Service}: {ImageChoicePlan.Explain(wanted.Name, lookup)}. "
                + "To build the image instead, set pull_policy: build\nNothing was changed.");
        }

        if (lookup.IsSilent)
            await call.WarnAsync([$"WARNING: {wanted.Name} is built, because its registry is not responding: {lookup.Error}"]);
        return false;
    }

    /// <summary>Settles the images that need no lookup. Returns the requests for the others.</summary>
    internal async Task<List<GetRequest>> PrepareAsync(IEnumerable<ComposeService> services, CancellationToken stop)
    {
        foreach (var service in services)
        {
            var wanted = await DescribeAsync(service, stop);
            if (LacksPin(service.Pull, wanted))
                withoutPin.Add(wanted);
            if (await SettleAsync(service.Pull, wanted, stop) is { } settled)
                images[wanted.Service] = settled;
            else
                open.Add(wanted);
        }

        return call.Client.CanPrefetch ? await chooser.ListRequestsAsync(open, stop) : [];
    }

    /// <summary>The images of the prepared services, by the service's name.</summary>
    /// <exception cref="CommandException">A lookup that the deploy needs has failed.</exception>
    internal async Task<IReadOnlyDictionary<string, ServiceImage>> ChooseAsync(CancellationToken stop)
    {
        var choices = await chooser.ChooseAsync(open, stop);
        foreach (var (service, choice) in choices)
            images[service] = choice.Image;
        foreach (var tag in StackTagPlan.List(open, choices))
        {
            foreach (var kept in await MayMoveAsync(tag, stop) ? [] : tag.Users)
                images[kept.Service] = kept.Running!;
        }

        await WarnOfKeptDataAsync(stop);
        return images;
    }

    private bool LacksPin(PullPolicy policy, WantedImage wanted) =>
        StackTagPlan.Holds(policy, file.PinsImages) && wanted is { Baseline: null, IsDemanded: false }
        && !ImageResolver.IsPinned(wanted.Name);

    private async Task WarnOfKeptDataAsync(CancellationToken stop)
    {
        if (withoutPin.Count == 0)
            return;
        var mounts = await new StackPathClient(call, stack).GetMountsAsync(stop);
        await call.WarnAsync(
            from wanted in withoutPin
            let kept = StackTagPlan.ListKeptData(wanted, mounts)
            where kept.Count > 0
            select $"WARNING: {wanted.Service} gets the current image of {wanted.Name}, which may convert the data in "
                + $"{string.Join(", ", kept)}: the image pin was removed together with the service that wrote the data");
    }

    private async Task<WantedImage> DescribeAsync(ComposeService service, CancellationToken stop)
    {
        if (deployed is null)
            call.Client.ReusePrefetched(StackFiles.PathOf(stack)); // it was read with the files, and a build does not change it
        deployed ??= await StackFiles.FetchAsync(call.Client, stack, stop);
        var image = StackConversion.ImageOf(service, stack);
        var wanted = new WantedImage(StackConversion.NameOf(service, stack), image, deployed.Find(service.Name))
        {
            IsDemanded = options.Pulls || service.Pull == PullPolicy.Always,
            Written = [.. service.Container.Mounts.InContainer().Where(StackTagPlan.IsData).Select(SourceOf)],
        };
        return StackTagPlan.WithPeer(wanted, deployed.Services);
    }

    /// <summary>The source as the stack's mount records name it.</summary>
    private string SourceOf(Mount mount)
    {
        var source = mount.Source ?? "";
        if (mount.Type == "bind")
            return file.Paths.GetValueOrDefault(source)?.Place ?? source;
        return file.Volumes.FirstOrDefault(volume => volume.Key == source) is { } named ? StackConversion.Name(named, stack) : source;
    }

    /// <summary>Null if the name has to be looked up.</summary>
    private async Task<ServiceImage?> SettleAsync(PullPolicy policy, WantedImage wanted, CancellationToken stop)
    {
        var isId = wanted.Name.StartsWith("sha256:", StringComparison.Ordinal);
        var needsNoPlatforms = isId || wanted.Running is not null || options.Resolve == "never" || policy == PullPolicy.Never;
        if (ImageResolver.IsPinned(wanted.Name))
            return needsNoPlatforms ? new(wanted.Name) : null;
        if (options.Pulls && policy != PullPolicy.Never)
            return null;
        var here = policy is PullPolicy.Missing or PullPolicy.Never ? await call.FindLocalAsync(wanted.Name, stop) : null;
        var pulled = here is null ? null : ImageResolver.Pinned(wanted.Name, here);

        // The manager's pulled copy may be older than the running image. Only a person replaces a built or loaded one.
        var followsManager = here is not null && pulled is null && !file.PinsImages;
        if (StackTagPlan.Holds(policy, file.PinsImages) && wanted.RunningDigest is not null && !followsManager)
            return wanted.Running;
        if (options.Resolve != "always" && (IfUnchanged(wanted.Deployed, wanted) ?? IfUnchanged(wanted.Peer, wanted)) is { } spec)
            return new(spec.TaskTemplate.ContainerSpec?.Image ?? "", spec.TaskTemplate.Placement?.Platforms ?? []);
        var isLeft = options.Resolve == "never" || (policy == PullPolicy.Never && here is null);
        return isLeft ? new(wanted.Name) : pulled;
    }

    private static ServiceSpec? IfUnchanged(ServiceSpec? deployed, WantedImage wanted) =>
        deployed?.Labels.GetValueOrDefault(StackSpec.ImageLabel) == wanted.Name ? deployed : null;

    private async Task<bool> MayMoveAsync(MovedTag tag, CancellationToken stop)
    {
        const string advice = "With \"x-orch: {images: pinned}\" or \"pull_policy: missing\", only --pull updates the image";
        var services = string.Join(", ", tag.WithData);
        var moved = $"the tag {tag.Image} now points to a different image, which may convert the data of {services}";
        var question = Question.About(QuestionCodes.TagMoved, tag.Image, $"{moved}. {advice}") with
        {
            Choice = $"Deploy the new image of {tag.Image}?", ScriptAnswer = StackTagPlan.IsOfApplication(tag),
        };
        var mayMove = await questions.AnswerAsync(question, stop);
        var users = string.Join(", ", tag.Users.Select(user => user.Service));
        var outcome = mayMove ? advice : $"Keeping the image of {users}. To update it, deploy with --pull";
        if (questions is { HasPerson: false, IsCollecting: false })
            await call.WarnAsync([$"WARNING: {moved}. {outcome}"]);
        else if (!mayMove && !questions.IsCollecting)
            await call.WarnAsync([outcome]);
        return mayMove;
    }
}
