using System.Collections.Immutable;
using Orchestrator.Shared.Model.Engine;
using Orchestrator.Shared.Model.Formats;

namespace Orchestrator.Worker.Images.Registry;

/// <summary>Reads the tags of a repository, page by page.</summary>
internal static class TagPages
{
    private const int MaxPages = 1000, MaxTags = 100_000;

    internal static async Task<ImmutableArray<string>> ReadAsync(RegistrySession session, ImageReference name, CancellationToken stop)
    {
        var tags = ImmutableArray.CreateBuilder<string>();
        var asked = new HashSet<string>(StringComparer.Ordinal);
        var what = $"the list of tags of {name.FamiliarRepository}";
        for (string? page = $"v2/{name.Path}/tags/list"; page is not null;)
        {
            if (!asked.Add(page) || asked.Count > MaxPages || tags.Count > MaxTags)
                throw ImageException.Bad($"{what} does not end within {MaxPages} pages and {MaxTags} tags");
            using var response = await session.SendAsync(HttpMethod.Get, page, null, stop);
            await session.CheckAsync(response, $"repository {name.FamiliarRepository}", stop);
            var list = RegistryResponseReader.Parse(await session.BytesAsync(response, what, stop), what, RegistryJson.TagList);
            tags.AddRange((list.Tags ?? []).OfType<string>());
            page = response.Headers.TryGetValues("Link", out var links) ? Next(links.First()) : null;
        }
        return tags.ToImmutable();
    }

    /// <summary><c>&lt;/v2/…&gt;; rel="next"</c> (RFC 8288).</summary>
    private static string? Next(string link) =>
        link.Contains("rel=\"next\"", StringComparison.Ordinal) && link.IndexOf('<') is >= 0 and var from && link.IndexOf('>') is var to
            && to > from ? link[(from + 1)..to] : null;
}
