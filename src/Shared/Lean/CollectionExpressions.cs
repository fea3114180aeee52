using Orchestrator;

namespace System.Linq;

/// <summary>
/// Hides the framework's class in the native programs, as TaskBuilders.cs does. The C# compiler turns <c>[.. items]</c> into a call of it,
/// and the framework's <c>ToArray</c> needs a pool of arrays for each element type. Extension methods are still found in both classes.
/// </summary>
internal static class Enumerable
{
    public static List<T> ToList<T>(IEnumerable<T> source) => LeanLinq.ToList(source);

    public static T[] ToArray<T>(IEnumerable<T> source) => LeanLinq.ToArray(source);

    public static IEnumerable<T> Empty<T>() => Array.Empty<T>();

    public static IEnumerable<T> Reverse<T>(IEnumerable<T> source) => LeanLinq.Reverse(source);

    public static IEnumerable<T> Repeat<T>(T item, int count) => Range(0, count).Select(_ => item);

    public static IEnumerable<int> Range(int start, int count)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(count);
        return Numbers();

        IEnumerable<int> Numbers()
        {
            for (var offset = 0; offset < count; offset++)
                yield return checked(start + offset);
        }
    }
}
