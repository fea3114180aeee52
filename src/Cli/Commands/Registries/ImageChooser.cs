using Orchestrator.Cli.Client;
using Orchestrator.Shared.Model;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Cli.Commands.Registries;

/// <summary>Looks each name up once, and gives its services their images by <see cref="ImageChoicePlan"/>.</summary>
/// <param name="stack">The stack that is deployed, if any.</param>
internal sealed class ImageChooser(Invocation call, string? stack = null)
{
    private readonly Dictionary<string, IReadOnlyList<string>> volumes = new(StringComparer.Ordinal);

    private HashSet<string>? architectures;

    /// <summary>The paths that the chosen images declare as volumes, by the names with digests.</summary>
    internal IReadOnlyDictionary<string, IReadOnlyList<string>> Volumes => volumes;

    /// <summary>The requests that <see cref="ChooseAsync"/> begins with.</summary>
    internal async Task<List<GetRequest>> ListRequestsAsync(IEnumerable<WantedImage> wanted, CancellationToken stop)
    {
        List<GetRequest> requests = [];
        foreach (var group in wanted.GroupBy(one => one.Name, StringComparer.Ordinal))
            requests.Add(await CreateRequestAsync(group.Key, [.. group], stop));
        return requests;
    }

    /// <returns>The choices by the service's name.</returns>
    /// <exception cref="CommandException">A lookup that the command needs has failed. The message names all of them.</exception>
    internal async Task<Dictionary<string, ImageChoice>> ChooseAsync(IEnumerable<WantedImage> wanted, CancellationToken stop)
    {
        var choices = new Dictionary<string, ImageChoice>(StringComparer.Ordinal);
        var (errors, warnings) = (new List<string>(), new List<string?>());
        foreach (var group in wanted.GroupBy(one => one.Name, StringComparer.Ordinal))
        {
            var lookup = await LookUpAsync(group.Key, [.. group], stop);
            if (lookup is { IsFound: true, Error: not null })
                warnings.Add($"{group.Key} was found without your login, which the registry rejects: {lookup.Error}");
            foreach (var one in group)
            {
                var choice = choices[one.Service] = ImageChoicePlan.Plan(one, lookup, await FindEquivalentAsync(one, lookup, stop));
                if (lookup.Manifests.Count > 0)
                    volumes[choice.Image.Name] = lookup.Volumes;
                warnings.Add(choice.Warning);
                if (choice.Error is { } error)
                    errors.Add(one.Running is null ? error + await SuggestAsync(one, stop) : error);
            }
        }

        if (errors.Count > 0)
            throw new CommandException($"{string.Join('\n', errors)}\nNothing was changed.");
        await call.WarnAsync(warnings.OfType<string>().Select(warning => $"WARNING: {warning}"));
        return choices;
    }

    /// <param name="users">The services that are to get the image.</param>
    internal async Task<ImageLookup> LookUpAsync(string image, IReadOnlyList<WantedImage> users, CancellationToken stop)
    {
        try
        {
            var request = await CreateRequestAsync(image, users, stop);
            return await call.Client.GetAsync<ImageLookup>(request.Path, stop, request.Credentials);
        }
        catch (EngineException forbidden) when (forbidden.Status == 403)
        {
            // The manager judges the user's rights when it gets the spec, and names the missing grant.
            return new() { Outcome = ImageLookupOutcome.Refused, Error = forbidden.Message, IsOnNodes = true };
        }
    }

    private async Task<GetRequest> CreateRequestAsync(string image, IReadOnlyList<WantedImage> users, CancellationToken stop)
    {
        var digests = users.Select(user => user.RunningDigest).Distinct(StringComparer.Ordinal).ToList();
        var isTag = !ImageResolver.IsPinned(image);
        var path = EngineClient.Query(
            $"/orch/images/{EngineClient.Name(RegistryCalls.Name(image).Familiar)}/lookup",
            [
                ("known", isTag && digests is [var only] ? only : null), ("nodes", isTag && digests.Contains(null) ? "1" : null),
                .. users.Where(user => user.Deployed is not null).Select(user => ("service", (string?)user.Service)),
            ]);
        return new(path, RegistryHeader.From(await call.CredentialsAsync(image, stop)));
    }

    /// <summary>The running digest, if the tag has moved to an index that changes nothing for the cluster's nodes.</summary>
    private async Task<string?> FindEquivalentAsync(WantedImage wanted, ImageLookup lookup, CancellationToken stop)
    {
        var hasMoved = lookup is { IsLocal: false, Manifests.Count: > 0 } && (wanted.RunningDigest ?? lookup.Digest) != lookup.Digest;
        if (!hasMoved)
            return null;
        var former = await LookUpAsync(wanted.Running!.Name, [wanted], stop);
        architectures ??=
        [
            .. (await call.Client.GetAsync<IReadOnlyList<Node>>("/nodes", stop))
                .Select(node => HostPlatform.ImageArchitecture(node.Description?.Platform.Architecture ?? "")),
        ];
        return former.HasSameImages(lookup, architectures) ? wanted.RunningDigest : null;
    }

    /// <summary>Nodes pull by digest and lack the tag, so only a rollback reaches the image of an earlier version.</summary>
    private async Task<string> SuggestAsync(WantedImage wanted, CancellationToken stop) =>
        ImageChoicePlan.FindVersion(wanted, await ReadHistoryAsync(stop)) is { } version
            ? $"\nVersion {version} has this tag, and needs no lookup. To go back to it: orch stack rollback --to {version} {stack}"
            : await SuggestNameAsync(wanted.Name, stop);

    private async Task<IReadOnlyList<HistoryEntry>> ReadHistoryAsync(CancellationToken stop)
    {
        if (stack is null)
            return [];
        try
        {
            return await call.Client.GetAsync<IReadOnlyList<HistoryEntry>>($"/orch/stacks/{EngineClient.Name(stack)}/history", stop);
        }
        catch (EngineException missing) when (missing.Status is 403 or 404)
        {
            return []; // the stack is new, or another user's
        }
    }

    /// <summary>Names an image of the manager that differs by a typing error.</summary>
    private async Task<string> SuggestNameAsync(string image, CancellationToken stop)
    {
        try
        {
            var present = await call.Client.GetAsync<IReadOnlyList<ImageSummary>>("/images/json", stop);
            var (name, tags) = (RegistryCalls.Name(image).Familiar, present.SelectMany(one => one.RepoTags).ToList());
            return !tags.Contains(name) && Spelling.Nearest(name, tags) is { } near ? $"\nDid you mean {near}?" : "";
        }
        catch (EngineException forbidden) when (forbidden.Status == 403)
        {
            return ""; // a deployer may not list the manager's images
        }
    }
}
