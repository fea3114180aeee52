using Orchestrator.Shared.Http;
using Orchestrator.Worker.Images;

namespace Orchestrator.Worker.Engine.Api;

/// <summary>The filters of <c>GET /images/json</c>.</summary>
internal static class ImageFilter
{
    internal static readonly string[] Known = ["before", "dangling", "label", "reference", "since", "until"];

    /// <param name="find">Finds the image that <c>before</c> or <c>since</c> names.</param>
    internal static IEnumerable<ImageRecord> Apply(
        IEnumerable<ImageRecord> images, ApiFilters filters, Func<string, ImageRecord> find, DateTimeOffset now)
    {
        var dangling = filters.Boolean("dangling");
        var before = filters["before"].Select(find).Select(i => i.Created).ToList();
        var since = filters["since"].Select(find).Select(i => i.Created).ToList();
        var until = filters["until"]
            .Select(text => ApiTimes.Parse(text, now) ?? throw new ApiException(400, $"invalid filter 'until={text}'")).ToList();
        return images.Where(image => dangling is null || dangling == image.RepoTags.IsEmpty).Select(image => Named(image, filters))
            .Where(image =>
            filters.Labels("label", ImageResponses.Labels(image))
            && (!filters.Has("reference") || !image.RepoTags.IsEmpty || !image.RepoDigests.IsEmpty)
            && before.All(timestamp => image.Created < timestamp)
            && since.All(timestamp => image.Created > timestamp)
            && until.All(timestamp => image.Created < timestamp));
    }

    /// <summary>The image with only those of its names that the filter <c>reference</c> matches.</summary>
    private static ImageRecord Named(ImageRecord image, ApiFilters filters) => !filters.Has("reference") ? image : image with
    {
        RepoTags = [.. image.RepoTags.Where(tag => filters.Any("reference", pattern => Matches(pattern, tag)))],
        RepoDigests = [.. image.RepoDigests.Where(
            digest => filters.Any("reference", pattern => pattern == digest || Matches(pattern, digest.Split('@')[0])))],
    };

    /// <summary>A shell pattern against <c>name:tag</c> or the name alone; <c>*</c> stops at slashes, as Go's path.Match.</summary>
    internal static bool Matches(string pattern, string tag)
    {
        var colon = tag.LastIndexOf(':');
        return Glob(pattern, tag) || (colon > tag.LastIndexOf('/') && Glob(pattern, tag.AsSpan(0, colon)));
    }

    /// <summary>
    /// Whether the class at the beginning of the pattern (<c>[a-c]</c>, <c>[^x]</c>) has the character, and how long the class is.
    /// </summary>
    private static (bool Fits, int Length) Class(ReadOnlySpan<char> pattern, char character)
    {
        var isNegated = pattern.StartsWith("[^");
        var begin = isNegated ? 2 : 1;
        var has = false;
        for (var at = begin; at < pattern.Length; at++)
        {
            if (pattern[at] == ']' && at > begin)
                return (has != isNegated, at + 1);
            var low = pattern[at];
            if (at + 2 < pattern.Length && pattern[at + 1] == '-' && pattern[at + 2] != ']')
                at += 2;
            has |= low <= character && character <= pattern[at];
        }

        return (false, pattern.Length); // the class does not end
    }

    private static bool Glob(ReadOnlySpan<char> pattern, ReadOnlySpan<char> text)
    {
        while (!pattern.IsEmpty)
        {
            if (pattern[0] == '*')
            {
                for (var taken = 0; taken <= text.Length; taken++)
                {
                    if (Glob(pattern[1..], text[taken..]))
                        return true;
                    if (taken < text.Length && text[taken] == '/')
                        return false;
                }

                return false;
            }

            if (text.IsEmpty)
                return false;
            var (fits, length) = pattern[0] switch
            {
                '?' => (text[0] != '/', 1),
                '[' => Class(pattern, text[0]),
                var same => (same == text[0], 1),
            };
            if (!fits)
                return false;
            pattern = pattern[length..];
            text = text[1..];
        }

        return text.IsEmpty;
    }
}
