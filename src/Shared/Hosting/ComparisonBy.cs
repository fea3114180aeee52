namespace Orchestrator.Shared.Hosting;

/// <summary>Orders objects, which are not null, by a function.</summary>
/// <remarks><c>Comparer&lt;T&gt;.Create</c> does the same, but the native compiler then prepares it for every type of the
/// program.</remarks>
public sealed class ComparisonBy<T>(Func<T, T, int> compare) : IComparer<T>
{
    public int Compare(T? x, T? y) => compare(x!, y!);
}
