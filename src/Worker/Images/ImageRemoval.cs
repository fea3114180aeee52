using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;
using Orchestrator.Worker.Images.Content;

namespace Orchestrator.Worker.Images;

/// <summary>An image as the clean-up has seen it.</summary>
/// <param name="Names">Canonical, in ordinal order.</param>
internal sealed record ImageSnapshot(string Id, ImmutableArray<string> Names, DateTimeOffset LastUsed);

/// <summary>Removes images and the content that only they used.</summary>
internal sealed class ImageRemoval(ImageStorage content)
{
    /// <summary>Untags or deletes an image, by Docker's rules.</summary>
    internal async ValueTask<ImmutableArray<RemovedItem>> RemoveAsync(string reference, RemoveOptions how, CancellationToken stop)
    {
        var removed = await Task.Run(() => Carry(state => Plan(state, reference, how)), stop);
        await Task.Run(content.Collect, stop);
        return removed;
    }

    /// <summary>Removes unused images and the content that only they used.</summary>
    internal async ValueTask<PruneReport> PruneAsync(PruneOptions which, CancellationToken stop)
    {
        var removed = ImmutableArray.CreateBuilder<RemovedItem>();
        var needed = which.Needed.Select(name => content.Find(name)?.Id).ToHashSet();
        foreach (var image in content.List())
        {
            var dangling = image.RepoTags.IsEmpty; // a name with a digest only says where the image came from, not that it is wanted
            if ((!which.All && !dangling) || !content.HoldersOf(image.Id).IsEmpty || needed.Contains(image.Id)
                || image.Created > which.Until || !which.Matches(image))
                continue;
            removed.AddRange(await Task.Run(() => Carry(state => PlanPrune(state, image.Id, which)), stop));
        }
        return new(removed.ToImmutable(), await Task.Run(content.Collect, stop));
    }

    /// <summary>Removes an image for the clean-up, unless it has been used or named since it was chosen. Returns whether it did.</summary>
    /// <param name="claimed">As <see cref="PruneOptions.Claimed"/>.</param>
    internal bool RemoveUnchanged(ImageSnapshot chosen, Func<IEnumerable<string>> claimed, string reason)
    {
        lock (content.Use.Gate)
        {
            if (content.Use.LastOf(chosen.Id) != chosen.LastUsed || Carry(Decide, reason).IsEmpty)
                return false;
        }

        content.Collect();
        return true;

        RemovalPlan? Decide(CatalogState state) => state.NamesOf(chosen.Id).SequenceEqual(chosen.Names, StringComparer.Ordinal)
            ? PlanPrune(state, chosen.Id, new() { Claimed = claimed })
            : null;
    }

    // A container may have been created, or the image removed, since the list was read. Claims are read first: a claim ends after its
    // container has become a holder.
    private RemovalPlan? PlanPrune(CatalogState state, string id, PruneOptions which) =>
        state.Images.ContainsKey(id) && !which.Claimed().Any(name => content.Find(name)?.Id == id) && content.HoldersOf(id).IsEmpty
            ? new(id, state.NamesOf(id), Delete: true)
            : null;

    private RemovalPlan Plan(CatalogState state, string reference, RemoveOptions how)
    {
        var (id, name) = state.Find(reference) ?? throw ImageException.NotFound(reference);
        var found = new FoundImage(name is null ? reference : ImageReference.Parse(name).Familiar, id, name);
        return RemovalPlan.For(state, found, content.HoldersOf(id), how);
    }

    private ImmutableArray<RemovedItem> Carry(Func<CatalogState, RemovalPlan?> decide, string? reason = null)
    {
        RemovalPlan? plan = null;
        content.Catalog.Update(state =>
        {
            plan = decide(state);
            return plan is null
                ? state
                : new(state.Names.RemoveRange(plan.Untag), plan.Delete ? state.Images.Remove(plan.ImageId) : state.Images);
        });
        if (plan is null)
            return [];
        var removed = plan.Untag.Select(n => new RemovedItem(ImageReference.Parse(n).Familiar, null)).ToImmutableArray();
        foreach (var item in removed)
            content.PublishEvent("untag", plan.ImageId, item.Untagged!, reason);
        if (!plan.Delete)
            return removed;
        content.PublishEvent("delete", plan.ImageId, plan.ImageId, reason);
        return removed.Add(new(null, plan.ImageId));
    }
}
