using System.Reflection;

namespace Orchestrator.Tests.Doubles;

/// <summary>A proxy that fails calls to one method of its target, with an exception that no caller expects.</summary>
/// <typeparam name="T">The interface of the target.</typeparam>
internal class FaultyProxy<T> : DispatchProxy
    where T : class
{
    private T inner = null!;
    private string method = "";
    private int left;
    private Func<bool> when = () => true;

    /// <summary>The message of each failure.</summary>
    internal const string Reason = "injected failure";

    /// <summary>The methods that do work and may fail, for the rows of a table.</summary>
    internal static IEnumerable<string> FailableMethods =>
        typeof(T).GetMethods().Where(m => !m.IsSpecialName && m.ReturnType != typeof(void)).Select(m => m.Name).Distinct();

    /// <param name="inner">Handles every other call.</param>
    /// <param name="method">The method that fails.</param>
    /// <param name="times">The number of failures before it works.</param>
    /// <param name="when">The method works until this is true.</param>
    internal static T Wrap(T inner, string method, int times = 1, Func<bool>? when = null)
    {
        var made = Create<T, FaultyProxy<T>>();
        var faulty = (FaultyProxy<T>)(object)made;
        (faulty.inner, faulty.method, faulty.left, faulty.when) = (inner, method, times, when ?? faulty.when);
        return made;
    }

    protected override object? Invoke(MethodInfo? targetMethod, object?[]? args)
    {
        if (targetMethod!.Name == method && when() && Interlocked.Decrement(ref left) >= 0)
            throw new InvalidTimeZoneException(Reason);
        return targetMethod.Invoke(inner, BindingFlags.DoNotWrapExceptions, binder: null, args, culture: null);
    }
}
